package io.davit.agent.step.context;

import io.davit.agent.profile.Catalogue;
import io.davit.agent.system.HostSystem;

/**
 * What an engine works with.
 *
 * @param system the host
 * @param catalogue what may be on it
 * @param ports the controller's side
 * @param state its own files
 */
public record EngineParts(
        HostSystem system, Catalogue catalogue, EnginePorts ports, EngineState state) {}
