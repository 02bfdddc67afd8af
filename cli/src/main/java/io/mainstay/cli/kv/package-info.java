/// `mainstay kv`: the keys and leases of etcd and Consul, and their import.
@NullMarked
package io.mainstay.cli.kv;

import org.jspecify.annotations.NullMarked;
