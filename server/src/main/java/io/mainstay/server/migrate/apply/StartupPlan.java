package io.mainstay.server.migrate.apply;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserInfo;
import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.table.Tables;
import io.mainstay.configuration.api.GitSource;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.server.config.MigrationSettings;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.plan.PlanFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Applies `migration.plan` while a node starts, through the node's own admin API.
///
/// The cluster records an [AppliedPlan], so that no restarted or new node brings back what an operator has
/// deleted or closed. A marker in the data directory lets a restart skip that read.
public final class StartupPlan {
    private static final Logger LOG = LoggerFactory.getLogger(StartupPlan.class);
    private static final String MARKER_FILE = "applied-plan.txt";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);
    private static final int MAX_ATTEMPTS = 10;

    private final NodeConfig config;
    private final MigrationPlan plan;
    private final List<String> networks;

    /// The lines of the marker file: the plan's digest, and the networks.
    private final List<String> marker;

    private final List<String> storedMarker;

    private StartupPlan(NodeConfig config, Path file) throws IOException {
        this.config = config;
        plan = PlanFile.read(file);
        networks = networks(config);
        marker = List.of(digest(PlanFile.encode(plan)), networks.toString());
        Path stored = config.dataDir().resolve(MARKER_FILE);
        storedMarker = Files.exists(stored) ? Files.readAllLines(stored) : List.of();
    }

    /// Returns `null` if the node has no plan, or has applied it.
    public static @Nullable StartupPlan findPending(NodeConfig config) throws IOException {
        Path file = config.values().path(MigrationSettings.PLAN.key()).orElse(null);
        if (file == null) {
            return null;
        }
        StartupPlan found = new StartupPlan(config, file);
        if (!found.plan.allowWeakPasswords() && !found.plan.usersWithWeakPasswords().isEmpty()) {
            throw new IOException(
                    "migration.plan has weak passwords, but not allowWeakPasswords: "
                            + String.join(", ", found.plan.usersWithWeakPasswords()));
        }
        return found.marker.equals(found.storedMarker) ? null : found;
    }

    public boolean needsAdmin() {
        return plan.needsAdmin();
    }

    public String adminName() {
        return plan.adminName();
    }

    /// Applies the plan with a temporary token of an admin. Control of the node's configuration
    /// already gives full control of the node.
    ///
    /// @throws IOException with a user-facing message
    public void apply(Map<String, String> addresses, AccessControl access, Tables tables)
            throws IOException {
        List<String> admitted =
                networks.isEmpty() && !config.isExposed() ? PlanApplier.LOOPBACK : networks;
        String admin =
                access.users().stream()
                        .filter(user -> user.role() == Role.ADMIN)
                        .map(UserInfo::name)
                        .findFirst()
                        .orElse(null);
        if (admin == null) {
            applyWithRetries(client(addresses, null), admitted, tables);
        } else {
            String label = "migration-plan-" + digest(config.nodeId() + addresses).substring(0, 8);
            String token = access.newToken();
            await(done -> access.putToken(admin, label, token, done));
            try {
                applyWithRetries(client(addresses, "Bearer " + token), admitted, tables);
            } finally {
                await(done -> access.removeToken(admin, label, done));
            }
        }
        Files.write(config.dataDir().resolve(MARKER_FILE), marker);
    }

    /// Delays readiness until the first poll has ended. After a failure the node starts, and reports it.
    public static void awaitMirror(GitSource git) {
        for (int polls = 0; polls < PlanApplier.MAX_MIRROR_POLLS && git.isStarting(); polls++) {
            LockSupport.parkNanos(PlanApplier.MIRROR_POLL_INTERVAL.toNanos());
        }
    }

    /// Retries because raft groups may lack a leader, and other nodes may apply the same plan.
    private void applyWithRetries(AdminClient client, List<String> admitted, Tables tables)
            throws IOException {
        PlanApplier applier = new PlanApplier(plan, client, StartupPlan::log);
        for (int attempt = 1; ; attempt++) {
            try {
                Result<Tables.Versioned<AppliedPlan>> row =
                        call(done -> tables.get(AppliedPlan.TABLE, marker.getFirst(), done));
                Set<String> earlier = new TreeSet<>();
                if (row.isRejectedAs(Result.Kind.NOT_FOUND)) {
                    applier.applyContent(false);
                    new PlanUserApplier(plan, client, StartupPlan::log).apply(false);
                } else {
                    earlier.addAll(valueOf(row).row().networks());
                }
                applier.openListeners(
                        admitted.stream().filter(network -> !earlier.contains(network)).toList(),
                        earlier.isEmpty());
                earlier.addAll(admitted);
                AppliedPlan applied = new AppliedPlan(marker.getFirst(), List.copyOf(earlier));
                Result<Result.Empty> written =
                        call(
                                done ->
                                        tables.put(
                                                AppliedPlan.TABLE,
                                                applied,
                                                WriteCondition.ALWAYS,
                                                done));
                var _ = valueOf(written);
                return;
            } catch (CliException failure) {
                if (attempt == MAX_ATTEMPTS
                        || !(failure.isRetriable() || failure.exitCode() == ExitCode.CONFLICT)) {
                    throw new IOException(
                            "Cannot apply migration.plan: " + failure.getMessage(), failure);
                }
                LOG.info("Retrying migration.plan: {}", failure.getMessage());
                LockSupport.parkNanos(RETRY_BACKOFF.toNanos());
            }
        }
    }

    private static void log(ApplyOutcome outcome) {
        if (outcome.effect() == ApplyOutcome.Effect.DIFFERS) {
            LOG.warn("Migration plan: {}", outcome);
        } else {
            LOG.info("Migration plan: {}", outcome);
        }
    }

    private AdminClient client(Map<String, String> addresses, @Nullable String authorization)
            throws IOException {
        String address = addresses.get("http");
        if (address == null) {
            throw new IOException("migration.plan needs the admin API, but http.enabled is false");
        }
        URI listener = URI.create(address);
        InetAddress bound = InetAddress.getByName(config.bind());
        String host = bound.isAnyLocalAddress() ? "127.0.0.1" : bound.getHostAddress();
        TlsKeyFiles tls = config.tls();
        return new AdminClient(
                URI.create(
                        "%s://%s:%d"
                                .formatted(
                                        listener.getScheme(),
                                        host.contains(":") ? "[" + host + "]" : host,
                                        listener.getPort())),
                authorization,
                tls == null ? null : PinnedCertificateTrust.context(tls.certificate()),
                TIMEOUT);
    }

    private static <T> Result<T> call(Consumer<Consumer<Result<T>>> request) {
        // Every request has an outcome, at the latest after its own timeout.
        CompletableFuture<Result<T>> outcome = new CompletableFuture<>();
        request.accept(outcome::complete);
        return outcome.join();
    }

    private static <T> T valueOf(Result<T> result) {
        if (result instanceof Result.Applied(T value)) {
            return value;
        }
        throw new CliException(ExitCode.FAILED, result.message());
    }

    private static void await(Consumer<Consumer<Result<Long>>> write) throws IOException {
        Result<Long> outcome = call(write);
        if (!outcome.isApplied()) {
            throw new IOException(
                    "Cannot write the temporary token for migration.plan: " + outcome);
        }
    }

    private static List<String> networks(NodeConfig config) throws IOException {
        Set<String> networks =
                new TreeSet<>(config.values().list(MigrationSettings.OPEN_NETWORKS.key()));
        if (networks.remove(MigrationSettings.ATTACHED)) {
            for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
                for (InterfaceAddress address : each.getInterfaceAddresses()) {
                    if (!address.getAddress().isLinkLocalAddress()
                            && address.getNetworkPrefixLength() > 0) {
                        networks.add(
                                subnet(address.getAddress(), address.getNetworkPrefixLength()));
                    }
                }
            }
        }
        return List.copyOf(networks);
    }

    private static String subnet(InetAddress address, int prefixBits) throws IOException {
        byte[] bytes = address.getAddress();
        for (int bit = prefixBits; bit < bytes.length * Byte.SIZE; bit++) {
            bytes[bit / Byte.SIZE] &= (byte) ~(0x80 >> (bit % Byte.SIZE));
        }
        return InetAddress.getByAddress(bytes).getHostAddress() + "/" + prefixBits;
    }

    private static String digest(String text) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
