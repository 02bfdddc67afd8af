/// The commands that change message topics. Start with [MessageTopicCommand].
@NullMarked
package io.mainstay.transactions.topic.command;

import org.jspecify.annotations.NullMarked;
