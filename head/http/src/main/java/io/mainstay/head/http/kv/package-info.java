/// The admin API for the keys and leases of etcd and Consul. Start with [KvRoutes].
@NullMarked
package io.mainstay.head.http.kv;

import org.jspecify.annotations.NullMarked;
