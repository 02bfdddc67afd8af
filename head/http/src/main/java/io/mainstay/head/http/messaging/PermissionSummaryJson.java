package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.TopologyView.PermissionView;

/// The permissions of a user in a virtual host.
record PermissionSummaryJson(
        String user, String vhost, String configure, String write, String read) {

    static PermissionSummaryJson of(PermissionView permission) {

        return new PermissionSummaryJson(
                permission.user(),
                permission.vhost(),
                permission.configure(),
                permission.write(),
                permission.read());
    }
}
