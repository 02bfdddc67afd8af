/// The replicated table of message topics. Start with [MessageTopicMachine].
@NullMarked
package io.mainstay.transactions.topic.state;

import org.jspecify.annotations.NullMarked;
