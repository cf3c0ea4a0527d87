/** The HTTP client and proxy settings for requests to outside servers. */
@NullMarked
package io.davit.controller.artifact.http;

import org.jspecify.annotations.NullMarked;
