/**
 * Renders plans, operations and cluster status as text. Pure functions of API messages: nothing
 * here calls the controller or reads a clock.
 */
@NullMarked
package io.davit.cli.view;

import org.jspecify.annotations.NullMarked;
