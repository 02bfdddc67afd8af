/// Implements the coordination API on top of one raft group per tree. Start with
/// [CoordinationService].
@NullMarked
package io.mainstay.coordination.service;

import org.jspecify.annotations.NullMarked;
