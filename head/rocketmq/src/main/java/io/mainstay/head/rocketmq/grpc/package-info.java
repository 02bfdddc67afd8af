/// The gRPC protocol of RocketMQ's 5.x clients, `apache.rocketmq.v2.MessagingService`. Start at `MessagingService`.
///
/// Messages are read and written by field number. A comment such as `Resource {1 namespace, 2 name}` gives the numbers where they are used.
@NullMarked
package io.mainstay.head.rocketmq.grpc;

import org.jspecify.annotations.NullMarked;
