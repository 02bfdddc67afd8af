package io.mainstay.head.redis;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.GlobPattern;

/// Matches the glob patterns of one command, within a number of steps that an event loop can afford.
final class BoundedGlob {
    private static final long MAX_STEPS = 20_000_000;

    static final class LimitExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LimitExceededException() {
            super(
                    "pattern matching exceeds the limit of " + MAX_STEPS + " steps",
                    null,
                    false,
                    false);
        }
    }

    private long steps;

    boolean matches(byte[] pattern, String text) {
        return GlobPattern.matches(
                pattern,
                Bytes.latin1(text),
                taken -> {
                    steps += taken;
                    if (steps > MAX_STEPS) {
                        throw new LimitExceededException();
                    }
                });
    }
}
