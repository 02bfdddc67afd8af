/// The agent, catalog, health and status endpoints, and the probes of HTTP and TCP checks.
@NullMarked
package io.mainstay.head.consul.catalog;

import org.jspecify.annotations.NullMarked;
