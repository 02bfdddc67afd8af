package io.mainstay.server.node;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessOutcome;
import io.mainstay.access.api.Role;
import io.mainstay.cli.user.NewPasswordOptions;
import io.mainstay.server.config.NodeConfig;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Makes an admin in the data directory of a node that does not run. Whoever may write that directory owns the node anyway, so
/// nothing else is asked for; and as no head is started nobody can come in between.
public final class AdminUserBootstrap {

    private static final long TIMEOUT_SECONDS = 60;
    private static final String ADMIN = "admin";

    private AdminUserBootstrap() {}

    /// @param users there are users already, and nothing was changed
    /// @param password of the admin; empty if nothing was changed
    public record Result(int users, String password) {}

    /// Durable on return.
    ///
    /// @param password null: a random one
    /// @param force also if there are users; the one of that name gets the password and becomes an
    ///     admin
    /// @throws IOException with a sentence for people
    public static Result create(
            NodeConfig config, String name, @Nullable String password, boolean force)
            throws IOException {
        try (NodeCore core = NodeCore.open(config)) {
            AccessControl access = core.services().get(AccessControl.class);
            if (access.isAuthRequired() && !force) {
                return new Result(access.users().size(), "");
            }
            String chosen = password == null ? access.newPassword() : password;
            create(access, name, chosen);
            return new Result(access.users().size(), chosen);
        }
    }

    /// Makes the admin of a node that others will reach and that has no users, if the environment has a password for it: the first of several nodes cannot be given one
    /// before it runs.
    static void createIfNeeded(NodeConfig config, AccessControl access) throws IOException {
        String password = System.getenv(NewPasswordOptions.ENV_VARIABLE);
        if (config.isExposed()
                && !access.isAuthRequired()
                && password != null
                && !password.isEmpty()) {
            create(access, ADMIN, password);
        }
    }

    private static void create(AccessControl access, String name, String password) throws IOException {
        try {
            CompletableFuture<AccessOutcome> outcome = new CompletableFuture<>();
            access.putUser(name, Role.ADMIN, password, outcome::complete);
            requireSuccess(outcome.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (TimeoutException | ExecutionException e) {
            throw new NodeStartException("Cannot create the user: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NodeStartException("Interrupted; the user may have been created", e);
        }
    }

    private static void requireSuccess(AccessOutcome outcome) throws NodeStartException {
        switch (outcome) {
            case AccessOutcome.Done done -> {}
            case AccessOutcome.NotFound notFound -> throw new NodeStartException("No such user");
            case AccessOutcome.Rejected rejected -> throw new NodeStartException(rejected.message());
            case AccessOutcome.Unknown unknown ->
                    throw new NodeStartException(
                            "The user may or may not have been created: " + unknown.message());
        }
    }
}
