/**
 * The controller's state: JSON documents under keys, with transactions by compare-and-swap, and the
 * encryption of secrets. Knows nothing about what the documents mean.
 */
@NullMarked
package io.davit.controller.state.store;

import org.jspecify.annotations.NullMarked;
