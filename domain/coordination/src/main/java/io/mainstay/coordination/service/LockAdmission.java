package io.mainstay.coordination.service;

import io.mainstay.common.Result;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.command.CoordinationCommand.Acquire;
import io.mainstay.coordination.command.CoordinationCommand.AddToCounter;
import io.mainstay.coordination.command.CoordinationCommand.AddToFilter;
import io.mainstay.coordination.service.DistributedLockService.CommandSubmitter;
import io.mainstay.coordination.state.LockSizes;
import io.mainstay.coordination.state.NamespaceState;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.stream.Stream;

/// Reserves memory for the commands that add a lock holder, a counter or a Bloom filter. Thread-safe.
record LockAdmission(StoreMemory memory, NamespaceState state, CommandSubmitter next)
        implements CommandSubmitter {

    @Override
    public void submit(
            CoordinationCommand command, boolean freesSpace, Consumer<Result<Object>> done) {
        long growth = growthOf(command);
        String excess = memory.reserve(growth);
        if (excess == null) {
            next.submit(
                    command,
                    freesSpace,
                    reply -> {
                        memory.release(growth);
                        done.accept(reply);
                    });
        } else if (command instanceof Acquire) {
            done.accept(
                    new Result.Applied<>(new LockOutcome.Rejected(LockOutcome.Reason.TOO_MANY)));
        } else {
            done.accept(new Result.Rejected<>(Result.Kind.LIMIT, excess));
        }
    }

    @Override
    public @Nullable String describeExcess(long growthBytes) {
        long bytes = memory.usedBytes() + growthBytes;
        return bytes > memory.limitBytes() ? memory.describeExcess(bytes) : null;
    }

    private long growthOf(CoordinationCommand command) {
        return switch (command) {
            case Acquire(LockRequest request, _) when !isRepeated(request) ->
                    LockSizes.ofLock(request.name())
                            + LockSizes.ofHolder(request.name(), request.holder(), request.data());
            case AddToCounter add when !state.counters().containsKey(add.name()) ->
                    LockSizes.ofCounter(add.name());
            case AddToFilter add when !state.hasFilter(add.filter()) ->
                    LockSizes.ofFilter(add.filter(), add.expected());
            default -> 0;
        };
    }

    private boolean isRepeated(LockRequest request) {
        return state.locks().get(request.name()) instanceof LockView lock
                && Stream.concat(lock.held().stream(), lock.waiting().stream())
                        .anyMatch(
                                each ->
                                        each.session() == request.session()
                                                && each.holder().equals(request.holder()));
    }
}
