package io.mainstay.head.gateway;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/// Helpers for the znodes in which the gateways of a cluster store their shared state.
final class GatewayZnodes {

    static final String ROOT = "/mainstay/gateway";

    static final List<AclIdentity> SUPERUSER = List.of(AclIdentity.SUPER);

    /// Denies access to ZooKeeper clients: no password has this digest.
    static final List<Acl> GATEWAY_ONLY_ACL =
            List.of(new Acl(Acl.ALL, new AclIdentity("digest", "gateway:none")));

    private GatewayZnodes() {}

    /// Returns the path for a name. The name is hashed, so it may contain any characters.
    static String path(String parent, String name) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(name.getBytes(StandardCharsets.UTF_8));
            return parent + "/" + HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static @Nullable CoordinationError firstError(WriteOutcome outcome) {
        return outcome.results().stream()
                .filter(ZnodeChangeResult.Failed.class::isInstance)
                .map(failed -> ((ZnodeChangeResult.Failed) failed).error())
                .findFirst()
                .orElse(null);
    }

    /// Creates a znode and its ancestors. Znodes that already exist are not an error.
    static void createRecursively(Coordination coordination, String parent, Runnable onDone) {
        createUpTo(coordination, parent, parent.indexOf('/', 1), onDone);
    }

    private static void createUpTo(
            Coordination coordination, String parent, int end, Runnable onDone) {
        String path = end < 0 ? parent : parent.substring(0, end);
        coordination.write(
                0,
                0,
                SUPERUSER,
                List.of(
                        new ZnodeChange.Create(
                                path, null, GATEWAY_ONLY_ACL, CreateMode.PERSISTENT, 0)),
                _ -> {
                    if (end < 0) {
                        onDone.run();
                    } else {
                        createUpTo(coordination, parent, parent.indexOf('/', end + 1), onDone);
                    }
                });
    }
}
