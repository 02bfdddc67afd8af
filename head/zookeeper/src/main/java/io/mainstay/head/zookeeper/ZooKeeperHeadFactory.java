package io.mainstay.head.zookeeper;

import io.mainstay.access.api.AuthPort;
import io.mainstay.common.Check;
import io.mainstay.common.NodeOutage;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationTrees;
import io.mainstay.coordination.api.EnsembleMembers;
import io.mainstay.coordination.api.TreeQuorums;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadLogin;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.PortAuthenticator;
import io.mainstay.head.base.TlsSettings;
import io.mainstay.head.base.ZooKeeperAdminCommands;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.platform.TimerService;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Declares the ports and settings of the ZooKeeper protocol server, and starts it.
public final class ZooKeeperHeadFactory implements HeadFactory {

    private static final HeadPort PLAIN =
            new HeadPort("zookeeper", 2181, "ZooKeeper's client protocol");
    private static final HeadPort TLS =
            new HeadPort(
                    "zookeeper-tls",
                    2281,
                    "ZooKeeper's client protocol over TLS",
                    Encryption.ALWAYS);

    /// The interval between checks for membership changes and partitions.
    private static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    private static final String MAX_CONNECTIONS = "zookeeper.max-connections";
    private static final String MAX_PER_ADDRESS = "zookeeper.max-connections-per-address";
    private static final String TREE_PORTS = "zookeeper.tree-ports";
    private static final String TLS_TREE_PORTS = "zookeeper-tls.tree-ports";
    private static final String SUPER_DIGEST = "zookeeper.super-digest";
    private static final String SASL_USERS = "zookeeper.sasl-users";
    private static final String SASL_SUPER_USERS = "zookeeper.sasl-super-users";
    private static final String SKIP_ACL = "zookeeper.skip-acl";
    private static final String CLIENT_CA = "zookeeper-tls.client-ca";
    private static final String CLIENT_CERTIFICATE = "zookeeper-tls.client-certificate";

    @Override
    public List<HeadPort> ports() {
        return List.of(PLAIN, TLS);
    }

    @Override
    public String likelyPortOwner() {
        return "a ZooKeeper server";
    }

    @Override
    public HeadLogin login() {
        return HeadLogin.WHILE_CLOSED;
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.number(
                        MAX_CONNECTIONS,
                        "50000",
                        "connections",
                        1,
                        1_000_000,
                        "Max ZooKeeper connections, plain and TLS together; further connections are closed."),
                Setting.number(
                        MAX_PER_ADDRESS,
                        "1000",
                        "connections",
                        1,
                        1_000_000,
                        "Max ZooKeeper connections from one IP address."),
                Setting.of(
                        Type.TEXT,
                        TREE_PORTS,
                        "",
                        "Ports of additional ZooKeeper trees, such as 2182,2183: the first serves tree 2, the next tree 3, up to tree 8. Each tree has its own znodes, sessions and locks."),
                Setting.of(
                        Type.TEXT,
                        TLS_TREE_PORTS,
                        "",
                        "TLS ports of additional ZooKeeper trees, used if `tls.certificate` is set. A tree may have both a plain and a TLS port."),
                Setting.of(
                        Type.PATH,
                        SASL_USERS,
                        "",
                        "File with one NAME:PASSWORD line per ZooKeeper user that authenticates with SASL DIGEST-MD5; read at startup."),
                Setting.of(
                        Type.LIST,
                        SASL_SUPER_USERS,
                        "",
                        "Users of zookeeper.sasl-users that ACLs do not restrict, as ZooKeeper's superUser."),
                Setting.of(
                        Type.SWITCH,
                        SKIP_ACL,
                        "false",
                        "Skips znode ACL checks for all clients of this node, like ZooKeeper's skipACL. ACLs are still stored, and a port that requires authentication still requires it."),
                Setting.of(
                        Type.PATH,
                        CLIENT_CA,
                        "",
                        "PEM file with the CAs for ZooKeeper client certificates; ACLs refer to these clients with the x509 scheme. Replaces tls.client-ca on this port; unless it is the same file, these certificates do not log in as users."),
                Setting.choice(
                        CLIENT_CERTIFICATE,
                        "optional",
                        List.of("optional", "required"),
                        "Whether ZooKeeper clients must present a certificate; applies if zookeeper-tls.client-ca or tls.client-ca is set."),
                Setting.of(
                                Type.TEXT,
                                SUPER_DIGEST,
                                "",
                                "`user:hash` of the super user, who bypasses all ACLs, like ZooKeeper's DigestAuthenticationProvider.superDigest; empty for none.")
                        .asSecret());
    }

    @Override
    public boolean toleratesPortConflict() {
        return true;
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        List<SettingViolation> problems = new ArrayList<>();
        for (String key : List.of(TREE_PORTS, TLS_TREE_PORTS)) {
            try {
                treePorts(values, key);
            } catch (IllegalArgumentException invalid) {
                problems.add(new SettingViolation(key, key + " " + invalid.getMessage()));
            }
        }
        if (problems.isEmpty()
                && TlsSettings.isRequired(values)
                && treePorts(values, TREE_PORTS).size()
                        > treePorts(values, TLS_TREE_PORTS).size()) {
            problems.add(
                    new SettingViolation(
                            TREE_PORTS,
                            "tls.required closes zookeeper.tree-ports: give each tree a port in zookeeper-tls.tree-ports"));
        }
        return problems;
    }

    @Override
    public Map<String, Integer> plaintextPorts(SettingValues values) {
        Map<String, Integer> plaintext =
                new LinkedHashMap<>(HeadFactory.super.plaintextPorts(values));
        int tree = CoordinationTrees.DEFAULT_TREE;
        for (int port : plaintextTreePorts(values)) {
            tree++;
            plaintext.put(treePortId(PLAIN.id(), tree), port);
        }
        return plaintext;
    }

    @Override
    public Map<String, String> freePortSettings(SettingValues values) {
        Map<String, String> free = new LinkedHashMap<>(HeadFactory.super.freePortSettings(values));
        for (String key : List.of(TREE_PORTS, TLS_TREE_PORTS)) {
            free.put(key, values.text(key).replaceAll("\\d+", "0"));
        }
        return free;
    }

    private static List<Integer> plaintextTreePorts(SettingValues values) {
        return TlsSettings.isRequired(values) ? List.of() : treePorts(values, TREE_PORTS);
    }

    private static String treePortId(String baseId, int tree) {
        return baseId + "-tree-" + tree;
    }

    private static List<Integer> treePorts(SettingValues values, String key) {
        List<Integer> ports = new ArrayList<>();
        for (String port : values.text(key).split(",")) {
            String text = port.strip();
            if (text.isEmpty()) {
                continue;
            }
            if (!text.matches("\\d{1,5}") || Integer.parseInt(text) > 65_535) {
                throw new IllegalArgumentException(
                        "contains '" + text + "', which is not a valid port");
            }
            ports.add(Integer.parseInt(text));
        }
        if (ports.size() >= CoordinationTrees.MAX_TREES) {
            throw new IllegalArgumentException(
                    "lists %d ports, but at most %d are allowed"
                            .formatted(ports.size(), CoordinationTrees.MAX_TREES - 1));
        }
        return ports;
    }

    @Override
    public void prepare(HeadContext context) {
        ZnodeAnnouncer.register(context.services());
    }

    /// Without a majority, read-only clients stay and the others are disconnected.
    @Override
    public boolean keepsClientsDuring(NodeOutage outage) {
        return outage == NodeOutage.NO_MAJORITY;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        SettingValues values = context.settings();
        CoordinationTrees trees = context.services().get(CoordinationTrees.class);
        Path saslFile = values.path(SASL_USERS).orElse(null);
        SaslUsers saslUsers = saslFile == null ? SaslUsers.NONE : SaslUsers.read(saslFile);
        ZooKeeperHead base = createHead(context, trees, CoordinationTrees.DEFAULT_TREE, saslUsers);
        context.services()
                .register(
                        ZooKeeperAdminCommands.class,
                        new AdminServerCommands(base.fourLetterCommands().serverStats()));
        // A client that is idle for longer than the max session timeout has no session.
        Duration idle = Duration.ofMillis(2L * base.coordination().limits().maxSessionMs());
        TcpServer<ZooKeeperConnection> server =
                new TcpServer<>(
                        context.traffic("zookeeper"),
                        new TcpLimits(values.intValue(MAX_CONNECTIONS), idle),
                        true);
        List<Endpoint> endpoints = new ArrayList<>();
        List<ZooKeeperHead> all = new ArrayList<>(List.of(base));
        try {
            for (HeadPort port : ports()) {
                if (port.isEnabled(values)) {
                    endpoints.add(listen(server, port(context, port), base));
                }
            }
            List<Integer> plain = plaintextTreePorts(values);
            List<Integer> secure =
                    TLS.isEnabled(values) ? treePorts(values, TLS_TREE_PORTS) : List.of();
            for (int i = 0; i < Math.max(plain.size(), secure.size()); i++) {
                int number = CoordinationTrees.DEFAULT_TREE + 1 + i;
                ZooKeeperHead additional = createHead(context, trees, number, saslUsers);
                all.add(additional);
                if (i < plain.size()) {
                    TcpPort port = portForTree(port(context, PLAIN), number, plain.get(i));
                    endpoints.add(listen(server, port, additional));
                }
                if (i < secure.size()) {
                    TcpPort port = portForTree(port(context, TLS), number, secure.get(i));
                    endpoints.add(listen(server, port, additional));
                }
            }
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
        TreeQuorums quorums = context.services().get(TreeQuorums.class);
        ZooKeeperPrometheusMetrics metrics =
                new ZooKeeperPrometheusMetrics(
                        base.fourLetterCommands().serverStats(),
                        () -> quorums.of(CoordinationTrees.DEFAULT_TREE),
                        context.services().get(NodeStatus.class)::process,
                        context.platform().clock());
        metrics.register(context.meters());
        // With TLS, advertise no address: clients that follow it would switch to plain TCP.
        String advertisedPort = TLS.isEnabled(values) ? "" : PLAIN.id();
        ConfigZnodeUpdater config =
                new ConfigZnodeUpdater(
                        base.coordination(),
                        context.services().get(EnsembleMembers.class),
                        advertisedPort);
        return new RunningHead(
                server,
                List.copyOf(endpoints),
                context.timers()
                        .every(
                                TICK_INTERVAL,
                                () -> {
                                    config.update();
                                    all.forEach(head -> head.readOnlyMode().tick());
                                    metrics.tick();
                                }));
    }

    private static Endpoint listen(
            TcpServer<ZooKeeperConnection> server, TcpPort port, ZooKeeperHead head)
            throws IOException {
        return server.listen(port, () -> new ZooKeeperConnection(head));
    }

    /// Returns a copy of the port with another port number, for another tree.
    private static TcpPort portForTree(TcpPort base, int tree, int port) {
        return new TcpPort(
                treePortId(base.id(), tree), base.scheme(), base.host(), port, base.tls());
    }

    private static ZooKeeperHead createHead(
            HeadContext context, CoordinationTrees trees, int number, SaslUsers saslUsers) {
        SettingValues values = context.settings();
        Coordination coordination =
                Check.present(trees.tree(number), "Tree %d does not exist", number);
        ZooKeeperConnectionRegistry clients =
                new ZooKeeperConnectionRegistry(values.intValue(MAX_PER_ADDRESS));
        coordination.onSessionEnd(clients::onSessionEnded);
        TreeQuorums quorums = context.services().get(TreeQuorums.class);
        return new ZooKeeperHead(
                coordination,
                clients,
                new FourLetterCommands(
                        new ZooKeeperServerStats(
                                coordination,
                                clients,
                                "3.9.4-mainstay-" + context.node().version(),
                                configuration(values, coordination),
                                new ServerMetrics(coordination, () -> quorums.of(number)))),
                new SuperUsers(
                        values.text(SUPER_DIGEST),
                        Set.copyOf(values.list(SASL_SUPER_USERS)),
                        values.isOn(SKIP_ACL)),
                saslUsers,
                authenticator(context),
                new ReadOnlyModeTracker(coordination, clients),
                context.platform().clock());
    }

    /// Certificates from the port's own CA are identities for ACLs, and their names are not users.
    private static Authenticator authenticator(HeadContext context) {
        PortAuthenticator users = PortAuthenticator.of(context, AuthPort.ZOOKEEPER);
        return Objects.equals(
                        clientCa(context.settings()), TlsSettings.clientCa(context.settings()))
                ? users
                : users.withoutCertificates();
    }

    private static @Nullable Path clientCa(SettingValues values) {
        return values.path(CLIENT_CA).orElse(TlsSettings.clientCa(values));
    }

    private static TcpPort port(HeadContext context, HeadPort headPort) {
        SettingValues values = context.settings();
        TcpPort port = TcpPort.of(context, headPort, headPort.id());
        TcpPort.Tls tls = port.tls();
        Path ca = clientCa(values);
        return tls == null || ca == null
                ? port
                : new TcpPort(
                        port.id(),
                        port.scheme(),
                        port.host(),
                        port.port(),
                        new TcpPort.Tls(
                                tls.keys(),
                                ca,
                                values.text(CLIENT_CERTIFICATE).equals("required")));
    }

    private static Map<String, Object> configuration(
            SettingValues values, Coordination coordination) {
        Map<String, Object> configuration = new LinkedHashMap<>();
        configuration.put("clientPort", PLAIN.port(values));
        configuration.put("secureClientPort", TLS.port(values));
        configuration.put("maxClientCnxns", values.number(MAX_PER_ADDRESS));
        configuration.put("minSessionTimeout", coordination.limits().minSessionMs());
        configuration.put("maxSessionTimeout", coordination.limits().maxSessionMs());
        configuration.put("serverId", 0);
        return configuration;
    }

    private record RunningHead(
            TcpServer<ZooKeeperConnection> server,
            List<Endpoint> endpoints,
            TimerService.Task ticker)
            implements Head {

        @Override
        public void close() {
            ticker.close();
            server.close();
        }
    }
}
