package io.mainstay.keyspace.state;

import io.mainstay.common.Check;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.view.Database;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.Keyspace;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/// Chooses the keys to evict. Like Redis, it approximates the policy with a few samples; they are
/// pseudo-random, and the same on every replica.
final class EvictionSampler {
    private static final int SAMPLES = 8;

    private long random;

    EvictionSampler(long seed) {
        random = seed;
    }

    /// Returns the largest database that can give up a key, or null.
    static @Nullable DatabaseId chooseDatabase(
            Keyspace keyspace, MemorySettings memory, Predicate<DatabaseId> isEligible) {
        DatabaseId largest = null;
        long largestBytes = 0;
        for (var policy : memory.policies().entrySet()) {
            Database database = policy.getKey().in(keyspace);
            if (isEligible.test(policy.getKey())
                    && candidates(database, policy.getValue()) > 0
                    && database.usedBytes() > largestBytes) {
                largest = policy.getKey();
                largestBytes = database.usedBytes();
            }
        }
        return largest;
    }

    private static long candidates(Database database, EvictionPolicy policy) {
        return policy.isVolatile() ? database.expiringCount() : database.size();
    }

    KeyEntry chooseKey(Database database, EvictionPolicy policy) {
        return switch (policy) {
            case VOLATILE_TTL -> database.expiringAt(0);
            case ALLKEYS_RANDOM, VOLATILE_RANDOM -> sample(database, policy);
            case ALLKEYS_LRM, VOLATILE_LRM -> oldestSample(database, policy);
            case NOEVICTION -> throw new Check.InvariantViolation("the database evicts no keys");
        };
    }

    private KeyEntry oldestSample(Database database, EvictionPolicy policy) {
        KeyEntry oldest = sample(database, policy);
        for (int i = 1; i < SAMPLES; i++) {
            KeyEntry other = sample(database, policy);
            if (other.version() < oldest.version()) {
                oldest = other;
            }
        }
        return oldest;
    }

    private KeyEntry sample(Database database, EvictionPolicy policy) {
        // Knuth's MMIX generator.
        random = random * 6364136223846793005L + 1442695040888963407L;
        int index = (int) ((random >>> 33) % candidates(database, policy));
        return policy.isVolatile() ? database.expiringAt(index) : database.entryAt(index);
    }
}
