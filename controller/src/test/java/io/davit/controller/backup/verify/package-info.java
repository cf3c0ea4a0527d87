/** Tests of the package, with real processes. */
@NullMarked
package io.davit.controller.backup.verify;

import org.jspecify.annotations.NullMarked;
