/// Commands for Kafka topics and consumer groups. Start with [TopicCli] and [ConsumerGroupCli].
@NullMarked
package io.mainstay.cli.log;

import org.jspecify.annotations.NullMarked;
