package io.mainstay.gateway.service;

import io.mainstay.common.Result;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.Gateway.ChangeInfo;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.api.RouteChange;
import io.mainstay.gateway.caller.ClientCredentialStore;
import io.mainstay.gateway.file.RouteFileReader;
import io.mainstay.gateway.file.RouteFileReader.ReadResult;
import io.mainstay.gateway.plan.GatewayLimits;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.platform.OperatorFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Watches the route file named in the node's configuration, and imports it when it has changed
/// since the last import. Route changes made in other ways last until then. An invalid file changes
/// nothing, and its errors are logged.
final class RouteFileWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(RouteFileWatcher.class);

    private final OperatorFile file;
    private final Gateway gateway;
    private final Map<String, String> environment;
    private String lastStamp = "";

    RouteFileWatcher(OperatorFile file, Gateway gateway, Map<String, String> environment) {
        this.file = file;
        this.gateway = gateway;
        this.environment = environment;
    }

    /// Imports the file if it has changed. Called by one thread at a time.
    void poll() {
        String stamp = file.changeStamp();
        if (stamp.equals(lastStamp)) {
            return;
        }
        lastStamp = stamp;
        try {
            byte[] bytes = file.read(GatewayLimits.MAX_FILE_BYTES);
            String digest = digest(bytes);
            if (!digest.equals(lastDigest(gateway.versions()))) {
                importFile(bytes, digest);
            } else {
                warnIfReadDifferently(bytes, digest);
            }
        } catch (IOException e) {
            LOG.error("Cannot read route file {}: {}", file.path(), e.toString());
        }
    }

    /// Returns the digest of the last imported source; empty if none is retained.
    static String lastDigest(List<PlanVersion> versions) {
        return versions.reversed().stream()
                .map(PlanVersion::digest)
                .filter(digest -> !digest.isEmpty())
                .findFirst()
                .orElse("");
    }

    /// An unchanged file is not imported again, but an earlier release may have misread it.
    private void warnIfReadDifferently(byte[] bytes, String digest) {
        PlanVersion current = gateway.versions().getLast();
        if (!current.digest().equals(digest)) {
            return;
        }
        String name = file.path().toString();
        ReadResult result = RouteFileReader.read(name, bytes, environment);
        RoutePlan plan = result.plan();
        if (!plan.routes().equals(current.plan().routes())
                || !plan.defaultFilters().equals(current.plan().defaultFilters())
                || !ClientCredentialStore.withHashedSecrets(plan.settings())
                        .equals(current.plan().settings())) {
            result.problems().forEach(problem -> LOG.warn("{}", problem.format(name)));
            LOG.warn(
                    "The stored routes differ from how route file {} is interpreted now. They stay in effect until the file changes or is imported with 'mainstay route import'",
                    name);
        }
    }

    private void importFile(byte[] bytes, String digest) {
        String name = file.path().toString();
        ReadResult result = RouteFileReader.read(name, bytes, environment);
        result.notes().forEach(note -> LOG.info("{}", note.format(name)));
        if (!result.problems().isEmpty()) {
            result.problems().forEach(problem -> LOG.error("{}", problem.format(name)));
            LOG.error("Route file {} was rejected; the routes are unchanged", name);
            return;
        }
        String sibling = unreadSibling(result.profiles());
        if (sibling != null) {
            LOG.error(
                    "Route file {} was rejected: Spring would also read {}. Merge both into a file with a different name, separated by a '---' line",
                    name,
                    sibling);
            return;
        }
        Result<RouteChange> outcome =
                gateway.replace(result.plan(), -1, new ChangeInfo("", "file " + name, digest))
                        .join();
        if (outcome instanceof Result.Applied(RouteChange done)) {
            LOG.info("Imported {} routes from {}", done.version().plan().routes().size(), name);
        } else {
            LOG.error("Failed to import route file {}: {}", name, outcome);
            // A file that exceeds a limit is not retried until it changes; any other failure may be
            // transient.
            if (!outcome.isRejectedAs(Result.Kind.LIMIT)) {
                lastStamp = "";
            }
        }
    }

    /// Returns a file beside this one that Spring would read, too: that of an active profile, or
    /// `application.properties` beside `application.yml`.
    private @Nullable String unreadSibling(List<String> profiles) {
        String fileName = String.valueOf(file.path().getFileName());
        String base = fileName.replaceFirst("\\.[^.]*$", "");
        List<String> names =
                new ArrayList<>(base.equals("application") ? List.of(base) : List.of());
        profiles.forEach(profile -> names.add(base + "-" + profile));
        return names.stream()
                .flatMap(name -> Stream.of(name + ".yml", name + ".yaml", name + ".properties"))
                .filter(name -> !name.equals(fileName) && name.matches("[\\w.-]+"))
                .filter(name -> !file.sibling(name).changeStamp().isEmpty())
                .findFirst()
                .orElse(null);
    }

    static String digest(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
