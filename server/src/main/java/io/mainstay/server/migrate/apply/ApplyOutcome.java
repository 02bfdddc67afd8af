package io.mainstay.server.migrate.apply;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import java.util.Locale;

/// The result of applying one item of a plan.
public record ApplyOutcome(Effect effect, String item) {
    public enum Effect {
        CREATED,
        UPDATED,
        UNCHANGED,
        /// The node differs from the plan, and was left as it is.
        DIFFERS,
        /// The operator should check the item.
        NOTE
    }

    /// Creates a resource of the admin API unless it exists.
    static ApplyOutcome create(AdminClient client, String path, Object body, String item) {
        if (exists(client, path)) {
            return new ApplyOutcome(Effect.UNCHANGED, item);
        }
        try {
            client.create(path, body);
            return new ApplyOutcome(Effect.CREATED, item);
        } catch (CliException failure) {
            throw new CliException(
                    failure.exitCode(),
                    "cannot create " + item + ": " + failure.getMessage(),
                    failure);
        }
    }

    static boolean exists(AdminClient client, String path) {
        try {
            client.get(path);
            return true;
        } catch (CliException failure) {
            if (failure.exitCode() != ExitCode.NOT_FOUND) {
                throw failure;
            }
            return false;
        }
    }

    @Override
    public String toString() {
        return "%-9s %s"
                .formatted(
                        effect.name().toLowerCase(Locale.ROOT), TextTable.printableMessage(item));
    }
}
