/// The transport of the remoting protocol: connections, logins, backpressure and dispatch by request code. Start at [RemotingConnection].
@NullMarked
package io.mainstay.head.rocketmq.remoting;

import org.jspecify.annotations.NullMarked;
