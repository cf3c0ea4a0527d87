/**
 * Objects in a bucket, by the protocol of Amazon's S3, which many stores speak. Requests, their
 * signatures and what refusals mean may enter; what is stored, and why, may not.
 */
@NullMarked
package io.davit.controller.backup.s3;

import org.jspecify.annotations.NullMarked;
