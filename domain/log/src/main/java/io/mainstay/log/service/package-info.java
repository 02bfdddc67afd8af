/// The log on one node. Start with [TopicStoreService].
@NullMarked
package io.mainstay.log.service;

import org.jspecify.annotations.NullMarked;
