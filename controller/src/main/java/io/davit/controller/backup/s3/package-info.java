/** A small client for S3-compatible object stores. */
@NullMarked
package io.davit.controller.backup.s3;

import org.jspecify.annotations.NullMarked;
