/**
 * Reads and writes JSON trees with Jackson's streaming API. The agent avoids Jackson's mapper,
 * which would load about 500 more classes.
 */
@NullMarked
package io.davit.agent.json;

import org.jspecify.annotations.NullMarked;
