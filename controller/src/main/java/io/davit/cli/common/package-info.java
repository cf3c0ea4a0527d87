/** Options and output helpers that many commands use. Must not depend on any command. */
@NullMarked
package io.davit.cli.common;

import org.jspecify.annotations.NullMarked;
