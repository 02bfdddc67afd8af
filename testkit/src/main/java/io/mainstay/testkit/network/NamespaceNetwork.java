package io.mainstay.testkit.network;

import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Simulates hosts with Linux network namespaces, connected by a bridge in this JVM's namespace.
/// This JVM must run in a private namespace: [#isolatedJava] starts a program in one. `nftables`
/// drops the packets of a cut link, so both sides see silence, as with an unplugged cable.
///
/// ```
///   127.77.0.1   127.77.0.2   127.77.0.3      one namespace each
///       └────────────┼────────────┘
///              127.77.0.100                   this JVM, with the clients
/// ```
/// The addresses are loopback addresses, on which a node needs no users. The kernel is configured
/// to route them.
public final class NamespaceNetwork implements TestNetwork {

    private static final int PEER_PORT = 7000;
    private static final String NET = "127.77.0.";

    /// Creates a network namespace, and a PID namespace whose processes all die with the first one.
    private static final String UNSHARE_COMMAND =
            "unshare --net --pid --mount-proc --fork --kill-child";

    private static final String LOOPBACK =
            """
            set -e
            ip link set lo up
            ip addr del 127.0.0.1/8 dev lo
            ip addr add 127.0.0.1/16 dev lo
            echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
            """;

    private static final String TABLE =
            """
            nft add table inet cuts
            nft add chain inet cuts out '{ type filter hook output priority 0; }'
            """;

    private static final String SWITCH =
            """
            ip link add switch type bridge
            ip addr add %s100/24 dev switch
            ip link set switch up
            """
                    .formatted(NET);

    private final List<Process> holders = new ArrayList<>();
    private final List<TestHost> hosts = new ArrayList<>();

    /// The hosts that have drop rules.
    private final Set<Integer> hostsWithCuts = new TreeSet<>();

    /// @param directory the directory for each host's launcher script
    public NamespaceNetwork(int size, Path directory) {
        shell(LOOPBACK + SWITCH);
        for (int i = 1; i <= size; i++) {
            hosts.add(createHost(i, directory));
        }
    }

    /// Whether this system allows a private network namespace with hosts in it.
    public static boolean isSupported() {
        if (!TestTools.areInstalled("unshare", "nsenter", "ip", "nft")) {
            return false;
        }
        List<String> line = new ArrayList<>(List.of(UNSHARE_COMMAND.split(" ")));
        String veth = "ip link add one type veth peer name other\n";
        line.addAll(List.of("sh", "-c", LOOPBACK + TABLE + SWITCH + veth));
        return SystemCommands.succeeds(line);
    }

    /// Returns a `java` wrapper that runs programs in a private network namespace. Their child
    /// processes die with them.
    ///
    /// @param directory the directory for the script
    public static Path isolatedJava(Path directory) {
        return WrapperScript.write(
                directory.resolve("java-apart"), UNSHARE_COMMAND + " " + JavaProcess.sameJava());
    }

    private TestHost createHost(int number, Path directory) {
        long pid = createNamespace();
        String address = NET + number;
        shell(
                """
                set -e
                ip link add port%1$d type veth peer name eth0 netns %2$d
                ip link set port%1$d master switch up
                """
                        .formatted(number, pid));
        runInNamespace(
                pid,
                LOOPBACK
                        + TABLE
                        + "ip addr add %s/24 dev eth0\nip link set eth0 up\n".formatted(address));
        Path java =
                WrapperScript.write(
                        directory.resolve("java-" + number),
                        "nsenter --net=/proc/" + pid + "/ns/net " + JavaProcess.sameJava());
        return new TestHost(java, List.of(), address, address + ":" + PEER_PORT);
    }

    /// A namespace lives as long as a process in it. The holder process exits when this JVM's end
    /// of its pipe closes.
    private long createNamespace() {
        try {
            Process holder =
                    new ProcessBuilder(
                                    TestTools.require("unshare"),
                                    "--net",
                                    "sh",
                                    "-c",
                                    "echo; exec cat")
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
            holders.add(holder);
            if (holder.getInputStream().read() < 0) {
                throw new IllegalStateException("Cannot create a network namespace");
            }
            return holder.pid();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot run unshare", e);
        }
    }

    private static String shell(String script) {
        return SystemCommands.run(List.of("sh", "-c", script));
    }

    private static String runInNamespace(long pid, String script) {
        return SystemCommands.run(
                List.of(
                        TestTools.require("nsenter"),
                        "--net=/proc/" + pid + "/ns/net",
                        "sh",
                        "-c",
                        script));
    }

    @Override
    public List<TestHost> hosts() {
        return List.copyOf(hosts);
    }

    @Override
    public void cut(int from, int to) {
        hostsWithCuts.add(from);
        runInNamespace(
                holders.get(from).pid(),
                "nft add rule inet cuts out ip daddr %s counter drop"
                        .formatted(hosts.get(to).address()));
    }

    @Override
    public boolean heal() {
        boolean allDropped = true;
        for (int from : hostsWithCuts) {
            String rules =
                    runInNamespace(
                            holders.get(from).pid(),
                            "nft list chain inet cuts out && nft flush chain inet cuts out");
            allDropped &= !rules.contains("packets 0 ");
        }
        hostsWithCuts.clear();
        return allDropped;
    }

    @Override
    public void close() {
        holders.forEach(Process::destroyForcibly);
    }
}
