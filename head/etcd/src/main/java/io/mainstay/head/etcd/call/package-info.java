/// A call of etcd's API, independent of whether it came over gRPC or JSON. Start at
/// [io.mainstay.head.etcd.call.EtcdCall].
@NullMarked
package io.mainstay.head.etcd.call;

import org.jspecify.annotations.NullMarked;
