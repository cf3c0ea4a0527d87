/** Tests of the package, on real folders. */
@NullMarked
package io.davit.controller.backup.offsite;

import org.jspecify.annotations.NullMarked;
