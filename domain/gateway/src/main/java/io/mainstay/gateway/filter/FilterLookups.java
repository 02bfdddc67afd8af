package io.mainstay.gateway.filter;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.gateway.script.ScriptLookups;

import java.util.concurrent.CompletableFuture;

/// The services of a [CustomFilter] for one request. Called on its event loop, and never blocks.
public interface FilterLookups extends ScriptLookups {

    /// Returns the decision of the filter's service, or a cached one. Any failure is a denial.
    CompletableFuture<ForwardAuthFilter.Decision> authenticate(ForwardAuthFilter filter);

    /// Returns the pool for filters that wait.
    MemoryPool memory();
}
