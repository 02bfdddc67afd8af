package io.mainstay.kernel.cluster;

import io.mainstay.kernel.peer.NodeDisplayNames;
import io.mainstay.platform.Disk;

import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The last known addresses of the cluster's nodes, stored in the data directory. A node needs them
/// before it can contact any peer. The file has one `id=host:port` line per node.
///
/// @param own the address at which other nodes reach this one; empty if it has never had peers
/// @param others the peer addresses by node id
/// @param names the names of all nodes by id, stored as `# id name` lines, which 0.2.0 skips
record PeerAddressBook(String own, Map<Integer, String> others, Map<Integer, String> names) {

    private static final Pattern NAME_LINE = Pattern.compile("# (\\d{1,9}) (\\S*)");

    PeerAddressBook(String own, Map<Integer, String> others) {
        this(own, others, Map.of());
    }

    PeerAddressBook withOwn(String address) {
        return new PeerAddressBook(address, others, names);
    }

    /// Lists the other nodes that match, with their addresses.
    String describe(IntPredicate filter) {
        return others.entrySet().stream()
                .filter(other -> filter.test(other.getKey()))
                .map(
                        other ->
                                NodeDisplayNames.display(names, other.getKey())
                                        + " at "
                                        + other.getValue())
                .collect(Collectors.joining(", "));
    }

    private static final String FILE = "peers";
    private static final int MAX_BYTES = 1 << 20;

    /// Reads the file. The result is empty if the node has always been standalone.
    static PeerAddressBook read(Disk disk) throws IOException {
        if (!disk.exists(FILE)) {
            return new PeerAddressBook("", Map.of());
        }
        ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
        try (Disk.File file = disk.open(FILE, false)) {
            file.read(bytes, 0);
        }
        String own = "";
        Map<Integer, String> others = new TreeMap<>();
        Map<Integer, String> names = new TreeMap<>();
        for (String line : StandardCharsets.UTF_8.decode(bytes.flip()).toString().split("\n")) {
            int equals = line.indexOf('=');
            String address = line.substring(equals + 1);
            Matcher name = NAME_LINE.matcher(line);
            if (name.matches()) {
                names.put(
                        Integer.valueOf(name.group(1)),
                        URLDecoder.decode(name.group(2), StandardCharsets.UTF_8));
            } else if (line.startsWith("own=")) {
                own = address;
            } else if (equals > 0) {
                try {
                    others.put(Integer.parseInt(line.substring(0, equals)), address);
                } catch (NumberFormatException e) {
                    throw new IOException(
                            disk.describe(FILE) + " has an invalid line \"" + line + "\"", e);
                }
            }
        }
        return new PeerAddressBook(own, others, names);
    }

    void write(Disk disk) throws IOException {
        StringBuilder text = new StringBuilder("own=" + own + "\n");
        others.forEach((id, address) -> text.append(id).append('=').append(address).append('\n'));
        names.forEach(
                (id, name) ->
                        text.append(
                                "# "
                                        + id
                                        + " "
                                        + URLEncoder.encode(name, StandardCharsets.UTF_8)
                                        + "\n"));
        String tempFile = FILE + ".tmp";
        try (Disk.File file = disk.open(tempFile, true)) {
            file.truncate(0);
            file.write(StandardCharsets.UTF_8.encode(text.toString()), 0);
            file.sync();
        }
        disk.rename(tempFile, FILE);
        disk.syncDirectory("");
    }

    /// Returns the addresses for [io.mainstay.kernel.peer.TcpPeerLink#connect].
    Map<Integer, InetSocketAddress> addresses() {
        Map<Integer, InetSocketAddress> all = new TreeMap<>();
        others.forEach((id, address) -> all.put(id, parseAddress(address)));
        return all;
    }

    /// Returns an unresolved socket address.
    ///
    /// @param address `host:port`, with an IPv6 host in brackets
    static InetSocketAddress parseAddress(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        return InetSocketAddress.createUnresolved(
                host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                Integer.parseInt(address.substring(colon + 1)));
    }

    /// Returns the address itself if it is loopback, otherwise its port on all interfaces.
    ///
    /// @param mayBeUnpublished whether a name that does not resolve yet is accepted. Kubernetes
    ///     publishes a pod's name only after the pod has started.
    static InetSocketAddress bindAddress(String own, boolean mayBeUnpublished) throws IOException {
        InetSocketAddress wanted = parseAddress(own);
        InetAddress address;
        try {
            address = InetAddress.getByName(wanted.getHostString());
        } catch (UnknownHostException e) {
            if (!mayBeUnpublished) {
                throw e;
            }
            LoggerFactory.getLogger(PeerAddressBook.class)
                    .warn("This node's cluster.address does not resolve yet: {}", own);
            return new InetSocketAddress(wanted.getPort());
        }
        return address.isLoopbackAddress()
                ? new InetSocketAddress(address, wanted.getPort())
                : new InetSocketAddress(wanted.getPort());
    }
}
