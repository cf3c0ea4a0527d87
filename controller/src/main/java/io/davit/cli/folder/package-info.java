/** Resolves a path that the user names, and refuses links that another user could change. */
@NullMarked
package io.davit.cli.folder;

import org.jspecify.annotations.NullMarked;
