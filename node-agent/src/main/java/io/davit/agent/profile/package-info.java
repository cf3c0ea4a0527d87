/**
 * Declares what each role may touch: files, units, packages, actions and probes. Paths, command
 * lines and unit texts are defined only here. Contains data only.
 */
@NullMarked
package io.davit.agent.profile;

import org.jspecify.annotations.NullMarked;
