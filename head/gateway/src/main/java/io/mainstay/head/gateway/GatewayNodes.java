package io.mainstay.head.gateway;

import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/// The znodes in which gateways of a cluster keep what they share.
final class GatewayNodes {

    static final String ROOT = "/mainstay/gateway";

    static final List<AclIdentity> OPERATOR = List.of(AclIdentity.SUPER);

    /// They are for gateways, not for clients of ZooKeeper: no password has this digest.
    static final List<Acl> NOBODY =
            List.of(new Acl(Acl.ALL, new AclIdentity("digest", "gateway:none")));

    private GatewayNodes() {}

    /// Of anything that has a name, whatever letters it is made of.
    static String path(String folder, String name) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(name.getBytes(StandardCharsets.UTF_8));
            return folder + "/" + HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException everyJavaHasIt) {
            throw new IllegalStateException(everyJavaHasIt);
        }
    }

    static @Nullable CoordinationError error(WriteOutcome outcome) {
        return outcome.results().stream()
                .filter(ZnodeChangeResult.Failed.class::isInstance)
                .map(failed -> ((ZnodeChangeResult.Failed) failed).error())
                .findFirst()
                .orElse(null);
    }

    /// Makes a folder and those above; what is there already is no fault.
    static void makeFolder(Coordination coordination, String folder, Runnable then) {
        make(coordination, folder, folder.indexOf('/', 1), then);
    }

    private static void make(Coordination coordination, String folder, int end, Runnable then) {
        String path = end < 0 ? folder : folder.substring(0, end);
        coordination.write(
                0,
                0,
                OPERATOR,
                List.of(new ZnodeChange.Create(path, null, NOBODY, CreateMode.PERSISTENT, 0)),
                _ -> {
                    if (end < 0) {
                        then.run();
                    } else {
                        make(coordination, folder, folder.indexOf('/', end + 1), then);
                    }
                });
    }
}
