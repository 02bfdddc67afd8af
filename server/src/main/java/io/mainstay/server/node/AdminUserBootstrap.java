package io.mainstay.server.node;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Role;
import io.mainstay.cli.user.NewPasswordOptions;
import io.mainstay.common.Result;
import io.mainstay.server.config.NodeConfig;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Creates an admin in the data directory of a stopped node. It needs no credentials, because write
/// access to that directory already gives full control of the node. No head is started, so no
/// client can interfere.
public final class AdminUserBootstrap {

    private static final long TIMEOUT_SECONDS = 60;
    private static final String ADMIN = "admin";

    private AdminUserBootstrap() {}

    /// @param users the number of users that exist
    /// @param password the admin's password; empty if users already existed and nothing was changed
    public record Outcome(int users, String password) {}

    /// Creates the admin. The change is durable on return.
    ///
    /// @param password null to generate a random one
    /// @param force proceeds even if users exist; the named user gets the password and becomes an
    ///     admin
    /// @throws IOException with a user-facing message
    public static Outcome create(
            NodeConfig config, String name, @Nullable String password, boolean force)
            throws IOException {
        try (NodeCore core = NodeCore.open(config)) {
            AccessControl access = core.services().get(AccessControl.class);
            if (access.isAuthRequired() && !force) {
                return new Outcome(access.users().size(), "");
            }
            String chosen = password == null ? access.newPassword() : password;
            create(access, name, chosen);
            return new Outcome(access.users().size(), chosen);
        }
    }

    /// Creates the admin of an exposed node that has no users, if the environment provides a
    /// password. The first node of a cluster cannot be given an admin before it runs.
    static void createIfNeeded(NodeConfig config, AccessControl access) throws IOException {
        String password = System.getenv(NewPasswordOptions.ENV_VARIABLE);
        if (config.isExposed()
                && !access.isAuthRequired()
                && password != null
                && !password.isEmpty()) {
            create(access, ADMIN, password);
        }
    }

    /// Creates the admin that the users of a migration plan need, unless users exist.
    static void createForPlan(String name, AccessControl access) throws IOException {
        if (access.isAuthRequired()) {
            return;
        }
        String password = System.getenv(NewPasswordOptions.ENV_VARIABLE);
        if (password == null || password.isEmpty()) {
            throw new NodeStartException(
                    "migration.plan has users, so the node needs an admin: set MAINSTAY_NEW_PASSWORD, or run 'mainstay user init %s' first"
                            .formatted(name));
        }
        create(access, name, password);
    }

    private static void create(AccessControl access, String name, String password)
            throws IOException {
        try {
            CompletableFuture<Result<Long>> outcome = new CompletableFuture<>();
            access.putUser(name, Role.ADMIN, password, outcome::complete);
            requireSuccess(outcome.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (TimeoutException | ExecutionException e) {
            throw new NodeStartException("Cannot create the user: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NodeStartException("Interrupted; the user may have been created", e);
        }
    }

    private static void requireSuccess(Result<Long> outcome) throws NodeStartException {
        switch (outcome) {
            case Result.Applied<Long> done -> {}
            case Result.Rejected<Long> missing when missing.kind() == Result.Kind.NOT_FOUND ->
                    throw new NodeStartException("No such user");
            case Result.Rejected<Long> rejected -> throw new NodeStartException(rejected.message());
            case Result.Unknown<Long> unknown ->
                    throw new NodeStartException(
                            "The user may or may not have been created: " + unknown.message());
        }
    }
}
