/// The revisioned key-value store behind the etcd and Consul protocols.
@NullMarked
package io.mainstay.kv.api;

import org.jspecify.annotations.NullMarked;
