package io.mainstay.head.http.node;

import io.mainstay.head.base.NodeBackup;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.BlockingResponseStream;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/// `/api/v1/backup`: streams a backup of the node as one response.
final class BackupCalls {

    private final @Nullable NodeBackup backup;

    BackupCalls(@Nullable NodeBackup backup) {
        this.backup = backup;
    }

    /// A backup contains all data, including password hashes, so it requires the permission to
    /// manage users.
    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        "/api/v1/backup",
                        AdminPermission.ADMINISTER,
                        ResponseType.OTHER,
                        this::download));
    }

    private void download(AdminRequest request) throws BadRequestException {
        NodeBackup service = backup;
        if (service == null) {
            request.respondError(503, "backup", "backups are not available on this node", "");
            return;
        }
        BlockingResponseStream stream = new BlockingResponseStream(request.http(), () -> false);
        service.write(
                stream,
                request.queryFlag("allow-partial"),
                request.<@Nullable IOException>onLoop(
                        failure -> {
                            AdminAuditLog.log(
                                    request.principal(),
                                    "backup of the node",
                                    failure == null ? "done" : failure);
                            if (failure == null) {
                                stream.end();
                            } else if (!stream.hasStarted()) {
                                request.respondError(
                                        503, "backup", String.valueOf(failure.getMessage()), "");
                            } else {
                                stream.fail();
                            }
                        }));
    }
}
