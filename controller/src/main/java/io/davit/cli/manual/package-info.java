/**
 * Generates shell completion, manual pages and the command reference from the commands'
 * annotations. Calls no controller.
 */
@NullMarked
package io.davit.cli.manual;

import org.jspecify.annotations.NullMarked;
