/** Commands that write, validate, print and simulate a spec. */
@NullMarked
package io.davit.cli.spec;

import org.jspecify.annotations.NullMarked;
