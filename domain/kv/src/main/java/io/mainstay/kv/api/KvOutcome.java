package io.mainstay.kv.api;

import java.util.List;

/// The result of a [KvOperation]. It retains a whole view, so do not keep it.
///
/// @param view the store right after the operation
/// @param previous the entries that a put has replaced or a delete has removed
/// @param succeeded false if a transaction ran its failure branch
/// @param branch the outcomes of the branch that a transaction ran
public record KvOutcome(
        KvView view, List<KvEntry> previous, boolean succeeded, List<KvOutcome> branch) {}
