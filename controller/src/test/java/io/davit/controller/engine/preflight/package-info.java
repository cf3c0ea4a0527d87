/** Tests of the package, on a simulated fleet. */
@NullMarked
package io.davit.controller.engine.preflight;

import org.jspecify.annotations.NullMarked;
