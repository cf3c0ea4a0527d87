package io.davit.agent.journal;

import io.davit.agent.journal.Ledger.ArtifactEntry;
import io.davit.agent.journal.Ledger.UnitEntry;
import io.davit.agent.json.Json;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The ledger as JSON. Agents of the version before read it too, and this one what they wrote. */
final class LedgerText {

    private LedgerText() {}

    static String write(Ledger ledger) {
        ObjectNode json = Json.object();
        roles(json.putObject("paths"), ledger.paths());
        roles(json.putObject("users"), ledger.users());
        ObjectNode units = json.putObject("units");
        ledger.units().forEach((name, unit) -> write(units.putObject(name), unit));
        ObjectNode artifacts = json.putObject("artifacts");
        ledger.artifacts().forEach((name, it) -> write(artifacts.putObject(name), it));
        return Json.indented(json);
    }

    private static void roles(ObjectNode json, Map<String, SortedSet<String>> claims) {
        claims.forEach((claimed, roles) -> {
            ArrayNode list = json.putArray(claimed);
            roles.forEach(list::add);
        });
    }

    private static void write(ObjectNode json, UnitEntry unit) {
        json.put("role", unit.role());
        unit.parameters().forEach(json.putObject("parameters")::put);
        unit.startedWith().forEach(json.putObject("startedWith")::put);
        json.put("invocation", unit.invocation());
    }

    private static void write(ObjectNode json, ArtifactEntry artifact) {
        json.put("version", artifact.version());
        json.put("sha256", artifact.sha256());
        json.put("fileName", artifact.fileName());
        artifact.files().forEach(json.putObject("files")::put);
        json.put("previous", artifact.previous());
    }

    /**
     * Reads it.
     *
     * @throws IllegalArgumentException if something is missing: what is not named is not ours, so
     *     half a ledger is worse than none
     */
    static Ledger read(JsonNode json) {
        return new Ledger(
                map(json, "paths", LedgerText::roles),
                map(json, "users", LedgerText::roles),
                map(json, "units", LedgerText::unit),
                map(json, "artifacts", LedgerText::artifact));
    }

    private static <T> SortedMap<String, T> map(
            JsonNode json, String name, Function<JsonNode, T> read) {
        JsonNode members = json.path(name);
        if (!members.isObject()) {
            throw new IllegalArgumentException("the field " + name + " is missing");
        }
        var map = new TreeMap<String, T>();
        members.properties()
                .forEach(member -> map.put(member.getKey(), read.apply(member.getValue())));
        return map;
    }

    private static SortedSet<String> roles(JsonNode json) {
        var roles = new TreeSet<String>();
        json.forEach(role -> roles.add(string(role, "role")));
        return roles;
    }

    private static UnitEntry unit(JsonNode json) {
        return new UnitEntry(
                string(json.path("role"), "role"),
                map(json, "parameters", value -> string(value, "parameter")),
                map(json, "startedWith", value -> string(value, "input")),
                json.path("invocation").asString(""));
    }

    private static ArtifactEntry artifact(JsonNode json) {
        return new ArtifactEntry(
                string(json.path("version"), "version"),
                string(json.path("sha256"), "sha256"),
                string(json.path("fileName"), "fileName"),
                map(json, "files", value -> string(value, "file")),
                json.path("previous").asString(""));
    }

    private static String string(JsonNode json, String what) {
        if (!json.isString()) {
            throw new IllegalArgumentException("a " + what + " is missing");
        }
        return json.asString("");
    }
}
