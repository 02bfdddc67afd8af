/// Validates topic names, settings and batches before they are proposed, and decides which records
/// have expired. Start with [TopicRules] and [BatchRules].
@NullMarked
package io.mainstay.topics.rules;

import org.jspecify.annotations.NullMarked;
