/** Checks a host, and plans the files, certificates, downloads and services of one role on it. */
@NullMarked
package io.davit.controller.plan.host;

import org.jspecify.annotations.NullMarked;
