/**
 * How clusters do: what their hosts say, put together once ({@code ClusterReadings}) and judged
 * once ({@code ClusterCondition}). What is told of a cluster's health, and what is decided by it,
 * is derived from that value: nothing reads a text back. Messages of the operators' service may not
 * enter, and nothing here changes a cluster.
 */
@NullMarked
package io.davit.controller.cluster.status;

import org.jspecify.annotations.NullMarked;
