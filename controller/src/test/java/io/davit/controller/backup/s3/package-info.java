/** A store that speaks S3's protocol, as far as tests need one, and tests of the package. */
@NullMarked
package io.davit.controller.backup.s3;

import org.jspecify.annotations.NullMarked;
