/// The revisioned key-value store behind the etcd and Consul protocols. Start at
/// [io.mainstay.kv.api.KvStore]. Byte arrays are shared and never modified.
@NullMarked
package io.mainstay.kv.api;

import org.jspecify.annotations.NullMarked;
