/// The `mainstay rocketmq` commands. Start with [RocketMqCli].
@NullMarked
package io.mainstay.cli.rocketmq;

import org.jspecify.annotations.NullMarked;
