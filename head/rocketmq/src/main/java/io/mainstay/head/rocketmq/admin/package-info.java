/// Serves `mqadmin`, imports RocketMQ's metadata and registers at its name servers. Start with
/// [MqAdminRoutes].
@NullMarked
package io.mainstay.head.rocketmq.admin;

import org.jspecify.annotations.NullMarked;
