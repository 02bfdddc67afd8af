/// Health checks, resource alarms, probes, metrics, and the status of the node and the cluster.
/// Start with [NodeHealth].
@NullMarked
package io.mainstay.server.health;

import org.jspecify.annotations.NullMarked;
