package io.mainstay.head.seata;

import io.mainstay.head.base.traffic.ClientTraffic;

import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The identity of a connection's client, from its registration.
///
/// @param version the version of its Seata library
/// @param group its transaction service group
/// @param address `host:port` of its end of the connection
/// @param nodeAddress `host:port` by which it knows this node
/// @param resources the connection's resources; a thread-safe view
/// @param isRestricted whether it is an RM without a token
/// @param loop the connection's event loop
/// @param disconnect closes the connection; any thread
/// @param onBranchAdded notifies the connection that a transaction has accepted its branch; any thread
record SeataClient(
        String version,
        String application,
        String group,
        String address,
        String nodeAddress,
        Set<String> resources,
        boolean isRestricted,
        ScheduledExecutorService loop,
        Runnable disconnect,
        Runnable onBranchAdded,
        ClientTraffic traffic) {

    private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})");

    /// Returns the resource under which the client's saga engine is registered.
    String sagaResource() {
        return application + "#" + group;
    }

    /// Whether the client may report on the branch with this target.
    boolean mayReport(String target) {
        if (!isRestricted) {
            return true;
        }
        if (!target.startsWith(SeataBranchTarget.SCHEME + "://")) {
            return false;
        }
        SeataBranchTarget parsed = SeataBranchTarget.of(target);
        return parsed.isRemoteAction() || parsed.application().equals(application);
    }

    /// Returns the error code that makes a client stop retrying a lock and release its local locks.
    ///
    /// Codes are positions in an enum, and a client cannot decode one beyond its end.
    /// `LockKeyConflictFailFast` came with 1.5 and moved by one in 2.0.
    static int failFastCode(String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.lookingAt()) {
            return SeataResponses.LOCK_CONFLICT;
        }
        int major = Integer.parseInt(parts.group(1));
        if (major >= 2) {
            return 20;
        }
        return major == 1 && Integer.parseInt(parts.group(2)) >= 5
                ? 19
                : SeataResponses.LOCK_CONFLICT;
    }
}
