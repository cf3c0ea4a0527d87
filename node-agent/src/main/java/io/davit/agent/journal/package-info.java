/**
 * State that must survive a crash: the journal of steps and the ledger of what Davit installed.
 * Both are synced before the host is changed, and neither contains secrets.
 */
@NullMarked
package io.davit.agent.journal;

import org.jspecify.annotations.NullMarked;
