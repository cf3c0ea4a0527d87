/** Commands for operators, credentials, contexts, Davit's CAs and the audit log. */
@NullMarked
package io.davit.cli.access;

import org.jspecify.annotations.NullMarked;
