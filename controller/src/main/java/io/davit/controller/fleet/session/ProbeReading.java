package io.davit.controller.fleet.session;

import io.davit.common.ProbeDetails;

/**
 * One reading of a probe at the moment it was asked for.
 *
 * @param error why not, in one line
 * @param details may be there whether or not it is ok
 */
public record ProbeReading(
        String role, String probe, boolean ok, String error, ProbeDetails details) {}
