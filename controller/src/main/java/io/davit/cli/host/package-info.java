/** Commands for hosts, join tokens, replacements and agent upgrades. */
@NullMarked
package io.davit.cli.host;

import org.jspecify.annotations.NullMarked;
