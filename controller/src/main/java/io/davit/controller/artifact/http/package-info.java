/**
 * How places outside of the site are asked: the HTTP client for them, and the proxy on the way.
 * What is asked for does not enter.
 */
@NullMarked
package io.davit.controller.artifact.http;

import org.jspecify.annotations.NullMarked;
