/**
 * What only the cluster's own API knows and speaks against a plan, looked for before it is begun:
 * questions to servers, and what follows from the answers. A plan's steps are taken as they are;
 * nothing here changes them, or a cluster.
 */
@NullMarked
package io.davit.controller.engine.preflight;

import org.jspecify.annotations.NullMarked;
