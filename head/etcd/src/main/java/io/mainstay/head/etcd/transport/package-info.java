/// Carries calls over gRPC and over etcd's JSON gateway.
@NullMarked
package io.mainstay.head.etcd.transport;

import org.jspecify.annotations.NullMarked;
