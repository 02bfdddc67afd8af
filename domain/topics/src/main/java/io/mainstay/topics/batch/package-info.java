/// Reads the records inside a batch: validates what producers send, and recompresses it where a
/// topic requires that.
///
/// Records are streamed and never held in memory, so the memory needed does not depend on how far
/// a batch expands. Start with [io.mainstay.topics.batch.BatchValidator].
@NullMarked
package io.mainstay.topics.batch;

import org.jspecify.annotations.NullMarked;
