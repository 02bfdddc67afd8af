/// Implements the topics API on one node: appends, reads, retention, compaction and share groups.
/// Start with [TopicStoreService]; [TopicsDomain] assembles the parts.
@NullMarked
package io.mainstay.topics.service;

import org.jspecify.annotations.NullMarked;
