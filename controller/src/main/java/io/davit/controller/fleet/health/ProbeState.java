package io.davit.controller.fleet.health;

/** What the readings of a watched probe say together. */
public enum ProbeState {
    /** Not read often enough to tell. */
    UNKNOWN,
    OK,
    /** It failed at least twice in a row. */
    FAILED
}
