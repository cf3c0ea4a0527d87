package io.davit.controller.engine.operation;

/**
 * A file that an operation goes on to, once the cluster is as the one before wants it.
 *
 * @param versions those that it brings, for people: "k3s v1.35.6+k3s1"
 * @param yaml as the person gave it, but for its versions; the last one is as they gave it
 */
public record NextSpec(String versions, String yaml) {}
