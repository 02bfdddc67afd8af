package io.mainstay.testkit.network;

import io.mainstay.testkit.FaultProxy;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.ReservedPorts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Simulates hosts on this machine, with a proxy between each pair. The hosts connect to each other
/// by name. Each has its own hosts file, which resolves the other hosts' names to its proxies for
/// them.
///
/// A cut drops the requests on the connections that `from` opened, and their responses. The
/// connections that `to` opened keep working, unless that direction is cut too.
public final class ProxiedNetwork implements TestNetwork {

    private final List<TestHost> hosts = new ArrayList<>();

    /// The proxies by listen address.
    private final Map<String, FaultProxy> links = new TreeMap<>();

    private final List<FaultProxy> cutLinks = new ArrayList<>();

    /// @param directory the directory for the hosts files
    public ProxiedNetwork(int size, Path directory) {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            ports.add(ReservedPorts.reserve());
        }
        for (int from = 0; from < size; from++) {
            for (int to = 0; to < size; to++) {
                if (from != to) {
                    links.put(
                            linkAddress(from, to),
                            FaultProxy.open(
                                    new InetSocketAddress(
                                            address(linkAddress(from, to)), ports.get(to)),
                                    ports.get(to)));
                }
            }
            hosts.add(
                    new TestHost(
                            JavaProcess.sameJava(),
                            List.of(
                                    "-Djdk.net.hosts.file="
                                            + writeHostsFile(from, size, directory)),
                            "127.0.0.1",
                            hostName(from) + ":" + ports.get(from)));
        }
    }

    private static String hostName(int host) {
        return "host-" + (host + 1) + ".test";
    }

    private static String linkAddress(int from, int to) {
        return "127.78." + (from + 1) + "." + (to + 1);
    }

    private static InetAddress address(String literal) {
        try {
            return InetAddress.getByName(literal);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path writeHostsFile(int host, int size, Path directory) {
        StringBuilder lines = new StringBuilder("127.0.0.1 localhost\n");
        for (int other = 0; other < size; other++) {
            String address = other == host ? "127.0.0.1" : linkAddress(host, other);
            lines.append(address).append(' ').append(hostName(other)).append('\n');
        }
        try {
            Files.createDirectories(directory);
            return Files.writeString(directory.resolve("hosts-" + (host + 1)), lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public List<TestHost> hosts() {
        return List.copyOf(hosts);
    }

    @Override
    public void cut(int from, int to) {
        FaultProxy link = links.get(linkAddress(from, to));
        if (link == null) {
            throw new IllegalArgumentException("No link from " + from + " to " + to);
        }
        link.halfOpen();
        cutLinks.add(link);
    }

    /// Applies [FaultProxy#degrade] to all links.
    public void degrade(int delayMs, double lossShare) {
        links.values().forEach(link -> link.degrade(delayMs, lossShare));
    }

    @Override
    public boolean heal() {
        boolean allDropped = cutLinks.stream().allMatch(link -> link.connections() > 0);
        cutLinks.forEach(FaultProxy::heal);
        cutLinks.clear();
        return allDropped;
    }

    @Override
    public void close() {
        links.values().forEach(FaultProxy::close);
    }
}
