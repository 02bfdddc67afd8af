package io.mainstay.access.api;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// Manages the [RoleMapping]s. A change applies to open connections. Thread-safe; each callback is
/// called once, on any thread, with the raft offset of the change.
public interface RoleMappings {
    /// Returns them in the order of their subjects.
    List<RoleMapping> all();

    @Nullable RoleMapping find(String subject);

    void put(WriteCondition condition, RoleMapping mapping, Consumer<Result<Long>> done);

    void remove(String subject, Consumer<Result<Long>> done);
}
