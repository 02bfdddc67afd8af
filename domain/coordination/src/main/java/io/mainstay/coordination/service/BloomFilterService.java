package io.mainstay.coordination.service;

import io.mainstay.common.Result;
import io.mainstay.coordination.api.BloomFilters;
import io.mainstay.coordination.command.CoordinationCommand.AddToFilter;
import io.mainstay.coordination.command.CoordinationCommand.RemoveFilter;
import io.mainstay.coordination.state.NamespaceState;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;

/// Implements [BloomFilters] on top of the state machine. Keys are logged as hashes, which must be
/// identical on every node and in every release.
final class BloomFilterService implements BloomFilters {

    private static final long BASIS = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;

    private final DistributedLockService.CommandSubmitter submitter;
    private final NamespaceState state;

    BloomFilterService(DistributedLockService.CommandSubmitter submitter, NamespaceState state) {
        this.submitter = submitter;
        this.state = state;
    }

    /// Computes FNV-1a of the key's UTF-8 bytes, then mixes it so that both 32-bit halves are well
    /// distributed.
    private static long hash(String key) {
        long hash = BASIS;
        for (byte b : key.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ b & 0xff) * PRIME;
        }
        hash = (hash ^ hash >>> 33) * 0xff51afd7ed558ccdL;
        hash = (hash ^ hash >>> 33) * 0xc4ceb9fe1a85ec53L;
        return hash ^ hash >>> 33;
    }

    @Override
    public void add(
            String filter, int expected, Collection<String> keys, Consumer<@Nullable Long> done) {
        long[] hashes = keys.stream().mapToLong(BloomFilterService::hash).toArray();
        submitter.submit(
                new AddToFilter(filter, expected, hashes),
                false,
                reply -> done.accept(reply instanceof Result.Applied(Long added) ? added : null));
    }

    @Override
    public void remove(String filter, Consumer<@Nullable Boolean> done) {
        submitter.submit(
                new RemoveFilter(filter),
                true,
                reply ->
                        done.accept(
                                reply instanceof Result.Applied(Boolean existed) ? existed : null));
    }

    @Override
    public boolean mightContain(String filter, String key) {
        return state.mightContain(filter, hash(key));
    }

    @Override
    public Map<String, Long> addCounts() {
        return state.filters();
    }
}
