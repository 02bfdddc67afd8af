package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Creates or updates one resource of the admin API without overwriting a concurrent change.
public final class ConditionalWriter {

    private static final int MAX_ATTEMPTS = 20;
    private static final long BACKOFF_STEP_NANOS = 10_000_000;

    private final AdminClient client;
    private final String path;
    private final Supplier<AdminClient.Versioned> read;

    /// Builds the body of a write. Runs once for each attempt.
    public interface Merge {
        /// @param current the resource as it was read
        @Nullable Object apply(@Nullable Object current);
    }

    private ConditionalWriter(
            AdminClient client, String path, Supplier<AdminClient.Versioned> read) {
        this.client = client;
        this.path = path;
        this.read = read;
    }

    public static ConditionalWriter of(AdminClient client, String path) {
        return new ConditionalWriter(client, path, () -> client.getVersioned(path));
    }

    /// For a resource whose new body does not depend on the old one, so that it only has to exist.
    ///
    /// @param find fails with [ExitCode#NOT_FOUND] if the resource does not exist
    public static ConditionalWriter inAnyVersion(
            AdminClient client, String path, Supplier<@Nullable Object> find) {
        return new ConditionalWriter(
                client, path, () -> new AdminClient.Versioned(find.get(), null));
    }

    /// Reads, merges and writes the resource, and starts over if it has changed in between. Fails with
    /// [ExitCode#NOT_FOUND] if it does not exist.
    public @Nullable Object update(Merge merge) {
        return retrying(() -> replace(read.get(), merge));
    }

    /// Like [#update], but merges into `null` and creates the resource if it does not exist.
    public @Nullable Object createOrUpdate(Merge merge) {
        return retrying(
                () -> {
                    AdminClient.Versioned current = readIfPresent();
                    return current == null
                            ? client.create(path, merge.apply(null))
                            : replace(current, merge);
                });
    }

    private @Nullable Object replace(AdminClient.Versioned current, Merge merge) {
        String etag = current.etag();
        return client.putIfMatch(path, merge.apply(current.body()), etag == null ? "*" : etag);
    }

    private AdminClient.@Nullable Versioned readIfPresent() {
        try {
            return read.get();
        } catch (CliException failure) {
            if (failure.exitCode() != ExitCode.NOT_FOUND) {
                throw failure;
            }
            return null;
        }
    }

    private static @Nullable Object retrying(Supplier<@Nullable Object> write) {
        for (int attempt = 1; ; attempt++) {
            try {
                return write.get();
            } catch (CliException failure) {
                boolean lostRace =
                        failure.errorCode().equals("changed")
                                || failure.errorCode().equals("exists");
                if (!lostRace || attempt == MAX_ATTEMPTS) {
                    throw failure;
                }
            }
            // A random backoff separates the writers.
            LockSupport.parkNanos(
                    ThreadLocalRandom.current().nextLong(attempt * BACKOFF_STEP_NANOS));
        }
    }
}
