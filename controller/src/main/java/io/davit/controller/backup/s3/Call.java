package io.davit.controller.backup.s3;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A request to a bucket.
 *
 * @param key of the object; empty: the bucket itself
 * @param query without encoding
 * @param headers beside those that signatures need
 */
record Call(
        String method,
        String key,
        Map<String, String> query,
        Map<String, String> headers,
        byte[] body) {

    private static final byte[] NOTHING = {};

    Call {
        query = Collections.unmodifiableSortedMap(new TreeMap<>(query));
        headers = Collections.unmodifiableSortedMap(new TreeMap<>(headers));
    }

    /** One that sends nothing but itself. */
    static Call of(String method, String key, Map<String, String> query) {
        return new Call(method, key, query, Map.of(), NOTHING);
    }

    Call with(String header, String value) {
        var more = new TreeMap<>(headers);
        more.put(header, value);
        return new Call(method, key, query, more, body);
    }

    Call with(byte[] content) {
        return new Call(method, key, query, headers, content);
    }
}
