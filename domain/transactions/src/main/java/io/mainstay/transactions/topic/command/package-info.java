/// Changes of topics of messages. Start with [MessageTopicCommand].
@NullMarked
package io.mainstay.transactions.topic.command;

import org.jspecify.annotations.NullMarked;
