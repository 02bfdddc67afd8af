package io.mainstay.registry.service;

import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.LeaseView;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.relay.LeaseViewsForm;
import io.mainstay.registry.relay.ServiceNameForm;
import io.mainstay.registry.state.ServiceName;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/// Asks the node that judges a service's leases what it knows, and answers for those that are judged here.
final class LeaseQuestions {

    private static final RpcMethod<ServiceName, List<LeaseView>> LEASES =
            new RpcMethod<>(
                    RpcMethod.Numbers.REGISTRY_LEASES,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    new ServiceNameForm(),
                    new LeaseViewsForm());

    private static final RpcMethod<ServiceName, Boolean> RELEASE =
            new RpcMethod<>(
                    RpcMethod.Numbers.REGISTRY_RELEASE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    new ServiceNameForm(),
                    RpcMethod.ACK);

    private final Clock clock;
    private final LeaseTable table;
    private final Leases leases;
    private final PeerRpc questions;
    private final ToIntFunction<ServiceName> leaderOf;

    /// @param leaderOf raft id of the node that judges a service, or -1
    LeaseQuestions(
            Clock clock,
            LeaseTable table,
            Leases leases,
            PeerRpc questions,
            ToIntFunction<ServiceName> leaderOf) {
        this.clock = clock;
        this.table = table;
        this.leases = leases;
        this.questions = questions;
        this.leaderOf = leaderOf;
        questions.serve(LEASES, (_, name, done) -> done.accept(here(name)));
        questions.serve(
                RELEASE,
                (_, name, done) -> {
                    // Else another node judges by now, and who asks tries again.
                    if (leases.leads(name)) {
                        leases.release(name, () -> done.accept(true));
                    }
                });
    }

    /// @param done told the leases in order of instance id; none if nobody answers
    void leases(ServiceName name, Consumer<List<LeaseView>> done) {
        if (leases.leads(name)) {
            done.accept(here(name));
        } else {
            questions.call(
                    leaderOf.applyAsInt(name),
                    LEASES,
                    name,
                    answer -> done.accept(answer.orElse(List.of())));
        }
    }

    /// See [io.mainstay.registry.api.Registry#releaseProtection].
    ///
    /// @param done told whether it happened
    void release(ServiceName name, Consumer<Boolean> done) {
        if (leases.leads(name)) {
            leases.release(name, () -> done.accept(true));
        } else {
            questions.call(
                    leaderOf.applyAsInt(name),
                    RELEASE,
                    name,
                    answer -> done.accept(answer.isPresent()));
        }
    }

    /// A service that is not led here has none to show.
    private List<LeaseView> here(ServiceName name) {
        if (!leases.leads(name)) {
            return List.of();
        }
        long now = clock.nanoTime();
        List<LeaseView> found = new ArrayList<>();
        for (LeaseSlot slot : table.of(name)) {
            found.add(
                    new LeaseView(
                            slot.key(),
                            slot.ageMs(now),
                            slot.leftMs(now),
                            slot.held(),
                            slot.beats()));
        }
        return found;
    }
}
