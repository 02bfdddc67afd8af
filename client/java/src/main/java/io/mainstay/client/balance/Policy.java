package io.mainstay.client.balance;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;

/// A load balancing algorithm: chooses the instance for the next call. Thread-safe.
@FunctionalInterface
public interface Policy {

    /// @param members at least one, sorted by instance id; must not be modified
    /// @param key the call's affinity key, for policies that send equal keys to the same instance;
    ///     may be empty
    /// @return an index into `members`
    int choose(Member[] members, String key);

    /// Chooses the instances in rotation.
    static Policy roundRobin() {
        AtomicInteger next = new AtomicInteger();
        return (members, key) -> Math.floorMod(next.getAndIncrement(), members.length);
    }

    /// Chooses randomly, in proportion to the weights. An instance with weight 0 gets no calls
    /// unless all weights are 0.
    static Policy weighted() {
        return weighted(() -> ThreadLocalRandom.current().nextDouble());
    }

    /// @param random supplies uniform values from 0 (inclusive) to 1 (exclusive)
    static Policy weighted(DoubleSupplier random) {
        return (members, key) -> {
            long total = 0;
            for (Member member : members) {
                total += member.instance().weight();
            }
            if (total == 0) {
                return (int) (random.getAsDouble() * members.length);
            }
            long at = (long) (random.getAsDouble() * total);
            for (int i = 0; i < members.length; i++) {
                at -= members[i].instance().weight();
                if (at < 0) {
                    return i;
                }
            }
            throw new AssertionError("The random offset must be below the total weight");
        };
    }

    /// Samples two instances at random and chooses the one with fewer calls in flight relative to
    /// its weight. Two samples are enough to avoid busy instances, and independent callers do not
    /// all choose the same one ("The Power of Two Choices in Randomized Load Balancing",
    /// Mitzenmacher 2001).
    static Policy leastRequests() {
        return leastRequests(() -> ThreadLocalRandom.current().nextDouble());
    }

    /// @param random supplies uniform values from 0 (inclusive) to 1 (exclusive)
    static Policy leastRequests(DoubleSupplier random) {
        return (members, key) -> {
            if (members.length == 1) {
                return 0;
            }
            int one = (int) (random.getAsDouble() * members.length);
            int other = (int) (random.getAsDouble() * (members.length - 1));
            if (other >= one) {
                other++;
            }
            // Compares (inFlight + 1) / weight without dividing.
            long left = (members[one].inFlight() + 1L) * members[other].instance().weight();
            long right = (members[other].inFlight() + 1L) * members[one].instance().weight();
            return left <= right ? one : other;
        };
    }

    /// Sends equal keys to the same instance. If an instance is removed, only its keys move, and
    /// they spread over the others. Uses weighted rendezvous hashing ("A Name-Based Mapping Scheme
    /// for Rendezvous", Thaler and Ravishankar 1996), so each choice scans all instances.
    static Policy consistentHash() {
        return (members, key) -> {
            long keyHash = StableHash.of(key);
            int best = 0;
            double bestScore = Double.NEGATIVE_INFINITY;
            for (int i = 0; i < members.length; i++) {
                double share =
                        StableHash.toUnitInterval(StableHash.mix(keyHash ^ members[i].hash()));
                double score = members[i].instance().weight() / -Math.log(share);
                if (score > bestScore) {
                    bestScore = score;
                    best = i;
                }
            }
            return best;
        };
    }
}
