/**
 * What all phases of the planner share: the input, the facts derived from it, and the builder that
 * collects steps.
 */
@NullMarked
package io.davit.controller.plan.context;

import org.jspecify.annotations.NullMarked;
