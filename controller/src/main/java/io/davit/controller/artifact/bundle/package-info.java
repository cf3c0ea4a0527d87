/**
 * Exports and imports air-gap bundles: releases, checksums and OS packages in one archive. An
 * import verifies the whole bundle before it stores anything.
 */
@NullMarked
package io.davit.controller.artifact.bundle;

import org.jspecify.annotations.NullMarked;
