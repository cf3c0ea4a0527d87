/**
 * Plans the load balancers in front of the API servers: HAProxy, and keepalived if the cluster has
 * a virtual IP.
 */
@NullMarked
package io.davit.controller.plan.role.loadbalancer;

import org.jspecify.annotations.NullMarked;
