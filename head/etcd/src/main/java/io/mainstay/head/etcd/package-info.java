/// etcd's v3 API, over gRPC and its JSON gateway.
@NullMarked
package io.mainstay.head.etcd;

import org.jspecify.annotations.NullMarked;
