/**
 * The interfaces through which the engine reaches stored clusters, secrets, artifacts and time.
 * Higher areas implement them.
 */
@NullMarked
package io.davit.controller.engine.ports;

import org.jspecify.annotations.NullMarked;
