/// Topics of messages as the log made them. Start with [MessageTopicMachine].
@NullMarked
package io.mainstay.transactions.topic.state;

import org.jspecify.annotations.NullMarked;
