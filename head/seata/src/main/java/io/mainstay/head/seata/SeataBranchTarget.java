package io.mainstay.head.seata;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/// The address for a branch's commit or rollback: `seata://AT/application/resource?client=address`,
/// with URL-encoded names.
///
/// @param application empty for a [remote action][#isRemoteAction]
/// @param client `host:port` of the connection that registered the branch; empty if unknown.
///     Branches that were stored below format level 5 lack it
record SeataBranchTarget(SeataBranchType type, String application, String resource, String client) {

    static final String SCHEME = "seata";

    private static final String PREFIX = SCHEME + "://";

    /// The placeholder for an empty name, because an empty path segment would be lost.
    private static final String EMPTY_NAME = "+";

    private static final String CLIENT = "?client=";

    SeataBranchTarget(SeataBranchType type, String application, String resource) {
        this(type, application, resource, "");
    }

    /// Whether this is a TCC branch that was registered by the caller of the action. Clients before
    /// 2.1 do that for Dubbo and SOFA services, whose provider is another application.
    boolean isRemoteAction() {
        return type == SeataBranchType.TCC && application.isEmpty();
    }

    /// Whether any application that has the resource may end the branch.
    ///
    /// An AT branch has its undo log in the database. A TCC action of the same name in another
    /// application is other code, unless the action is remote. Version 0.2.0 did not record that,
    /// so a TCC branch of format level 4 may be remote too.
    boolean allowsOtherApplications() {
        return type == SeataBranchType.AT
                || isRemoteAction()
                || (type == SeataBranchType.TCC && client.isEmpty());
    }

    /// @throws IllegalArgumentException if the address is malformed
    static SeataBranchTarget of(String text) {
        int query = text.indexOf(CLIENT);
        return query < 0
                ? parse(text, "")
                : parse(text.substring(0, query), text.substring(query + CLIENT.length()));
    }

    private static SeataBranchTarget parse(String text, String client) {
        int first = text.indexOf('/', PREFIX.length());
        int second = text.indexOf('/', first + 1);
        if (!text.startsWith(PREFIX)
                || first < 0
                || second < 0
                || second == text.length() - 1
                || text.indexOf('/', second + 1) >= 0) {
            throw new IllegalArgumentException(text + " is not a valid Seata branch address");
        }
        return new SeataBranchTarget(
                SeataBranchType.valueOf(text.substring(PREFIX.length(), first)),
                decodeName(text.substring(first + 1, second)),
                decodeName(text.substring(second + 1)),
                client);
    }

    private static String decodeName(String text) {
        return text.equals(EMPTY_NAME) ? "" : URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    private static String encodeName(String text) {
        return text.isEmpty() ? EMPTY_NAME : URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        String path = PREFIX + type + "/" + encodeName(application) + "/" + encodeName(resource);
        return client.isEmpty() ? path : path + CLIENT + client;
    }
}
