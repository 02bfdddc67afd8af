package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.SessionView;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.head.zookeeper.wire.OpCode;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Executes the four-letter commands that admin tools send, with ZooKeeper's output format.
final class FourLetterCommands {

    /// The commands allowed on a port that requires authentication. They reveal no addresses, paths
    /// or sessions.
    private static final Set<String> PUBLIC_COMMANDS = Set.of("ruok", "isro", "srvr", "mntr");

    private static final String NOT_SERVING =
            "This ZooKeeper instance is not currently serving requests\n";

    private final Coordination coordination;
    private final ZooKeeperConnectionRegistry clients;
    private final ZooKeeperServerStats serverStats;

    FourLetterCommands(ZooKeeperServerStats serverStats) {
        this.coordination = serverStats.coordination();
        this.clients = serverStats.clients();
        this.serverStats = serverStats;
    }

    ZooKeeperServerStats serverStats() {
        return serverStats;
    }

    /// @param authRequired whether the port requires authentication
    String execute(String command, boolean authRequired) {
        if (authRequired && !PUBLIC_COMMANDS.contains(command)) {
            return command + " is not executed because it is not in the whitelist.\n";
        }
        return switch (command) {
            case "ruok" -> "imok";
            case "isro" -> coordination.isServing() ? "rw" : "ro";
            case "srvr" -> ifServing(version() + server());
            case "stat" ->
                    ifServing(version() + "Clients:\n" + connections(false) + "\n" + server());
            case "cons" -> connections(true) + "\n";
            case "mntr" -> ifServing(monitor());
            case "conf" -> lines(serverStats.configuration(), "=");
            case "envi" -> "Environment:\n" + lines(serverStats.environment(), "=");
            case "wchs" ->
                    "%d connections watching %d paths\nTotal watches:%d\n"
                            .formatted(
                                    coordination.watches().watcherCount(),
                                    coordination.watches().pathCount(),
                                    coordination.watches().count());
            case "wchc" -> indented(serverStats.watches(true));
            case "wchp" -> indented(serverStats.watches(false));
            case "dump" -> dump();
            case "srst" -> {
                clients.resetStats();
                yield "Server stats reset.\n";
            }
            case "crst" -> {
                clients.resetStats();
                yield "Connection stats reset.\n";
            }
            default -> command + " is not executed because it is not in the whitelist.\n";
        };
    }

    private String ifServing(String response) {
        return coordination.isServing() ? response : NOT_SERVING;
    }

    private String version() {
        return "Zookeeper version: " + serverStats.version() + "\n";
    }

    private String server() {
        ZnodeTree tree = coordination.tree();
        ZooKeeperConnectionStats traffic = clients.totalStats();
        return String.format(
                Locale.ROOT,
                """
                Latency min/avg/max: %d/%.4f/%d
                Received: %d
                Sent: %d
                Connections: %d
                Outstanding: %d
                Zxid: 0x%x
                Mode: %s
                Node count: %d
                """,
                traffic.minLatencyMs(),
                traffic.avgLatencyMs(),
                traffic.maxLatencyMs(),
                traffic.received(),
                traffic.sentFrames(),
                clients.count(),
                traffic.outstanding(),
                tree.zxid(),
                serverStats.state(),
                tree.count());
    }

    private String connections(boolean detailed) {
        StringBuilder text = new StringBuilder();
        for (ZooKeeperConnection client : serverStats.connections()) {
            ZooKeeperConnectionStats traffic = client.stats();
            text.append(
                    " %s[1](queued=%d,recved=%d,sent=%d"
                            .formatted(
                                    client.remoteAddress(),
                                    traffic.outstanding(),
                                    traffic.received(),
                                    traffic.sentFrames()));
            if (detailed && client.sessionId() != 0) {
                text.append(
                        ",sid=0x%x,lop=%s,est=%d,to=%d,lcxid=0x%x,lzxid=0x%x,lresp=%d,llat=%d,minlat=%d,avglat=%d,maxlat=%d"
                                .formatted(
                                        client.sessionId(),
                                        OpCode.abbreviation(traffic.lastType()),
                                        client.connectedAtMs(),
                                        client.sessionTimeoutMs(),
                                        traffic.lastXid(),
                                        traffic.lastZxid(),
                                        traffic.lastResponseTimeMs(),
                                        traffic.lastLatencyMs(),
                                        traffic.minLatencyMs(),
                                        (long) traffic.avgLatencyMs(),
                                        traffic.maxLatencyMs()));
            }
            text.append(")\n");
        }
        return text.toString();
    }

    private String monitor() {
        Map<String, Object> prefixed = new LinkedHashMap<>();
        serverStats.monitor().forEach((name, value) -> prefixed.put("zk_" + name, value));
        return lines(prefixed, "\t");
    }

    private static String lines(Map<String, ?> values, String separator) {
        StringBuilder text = new StringBuilder();
        values.forEach(
                (name, value) -> text.append(name).append(separator).append(value).append('\n'));
        return text.toString();
    }

    private static String indented(Map<String, ? extends Set<String>> lines) {
        StringBuilder text = new StringBuilder();
        lines.forEach(
                (heading, children) -> {
                    text.append(heading).append('\n');
                    children.forEach(line -> text.append('\t').append(line).append('\n'));
                });
        return text.toString();
    }

    private String dump() {
        Map<String, Set<String>> ephemerals = new LinkedHashMap<>();
        serverStats.ephemerals().forEach((session, paths) -> ephemerals.put(session + ":", paths));
        StringBuilder text = new StringBuilder("SessionTracker dump:\n");
        coordination.sessions().stream()
                .sorted(Comparator.comparingLong(SessionView::id))
                .forEach(one -> text.append("0x%x\t%dms\n".formatted(one.id(), one.timeoutMs())));
        return text.append("ephemeral nodes dump:\nSessions with Ephemerals (")
                .append(ephemerals.size())
                .append("):\n")
                .append(indented(ephemerals))
                .append("Connections dump:\n")
                .append(connections(false))
                .toString();
    }
}
