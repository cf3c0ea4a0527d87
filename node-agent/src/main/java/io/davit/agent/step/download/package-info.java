/** Downloads files from the controller, verifies them and unpacks archives safely. */
@NullMarked
package io.davit.agent.step.download;

import org.jspecify.annotations.NullMarked;
