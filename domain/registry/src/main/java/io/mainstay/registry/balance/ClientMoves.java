package io.mainstay.registry.balance;

import io.mainstay.common.codec.Encoded;

import java.util.Comparator;
import java.util.List;

/// The [load][ClientLoad#clients] that a node should redirect now, and the nodes that should get it.
@Encoded
public record ClientMoves(int count, List<ClientLoad> targets) {
    /// The most clients that a node redirects in one round.
    public static final int MAX_COUNT = 200;

    private static final int MAX_TARGETS = 16;

    /// Two nodes are balanced if they differ by at most this many clients, or by a tenth of the mean.
    private static final int MIN_TOLERANCE = 4;

    /// One round moves a part of the excess, because the targets report new clients a round or two later.
    private static final int DAMPING = 4;

    /// @param all the loads of all nodes, including `source`
    static ClientMoves plan(ClientLoad source, List<ClientLoad> all) {
        double mean = all.stream().mapToInt(ClientLoad::clients).average().orElse(0);
        double limit = Math.min(mean, source.clients() - Math.max(MIN_TOLERANCE, mean / 10));
        List<ClientLoad> targets = lightestBelow(limit, all);
        if (source.clients() <= mean || targets.isEmpty()) {
            return new ClientMoves(0, List.of());
        }
        return new ClientMoves((int) Math.ceil((source.clients() - mean) / DAMPING), targets);
    }

    /// Moves all clients of `source` to the other nodes.
    static ClientMoves handOver(ClientLoad source, List<ClientLoad> others) {
        return new ClientMoves(
                others.isEmpty() ? 0 : source.clients(), lightestBelow(Double.MAX_VALUE, others));
    }

    private static List<ClientLoad> lightestBelow(double limit, List<ClientLoad> all) {
        return all.stream()
                .filter(load -> load.clients() < limit)
                .sorted(Comparator.comparingInt(ClientLoad::clients))
                .limit(MAX_TARGETS)
                .toList();
    }

    /// Returns the targets for one client. Except in a handover, none may end up with more load than
    /// `source`, or a heavy client would move back and forth.
    public List<ClientLoad> targetsFor(int weight, ClientLoad source) {
        return count >= source.clients()
                ? targets
                : targets.stream()
                        .filter(target -> target.clients() + 2L * weight <= source.clients())
                        .toList();
    }
}
