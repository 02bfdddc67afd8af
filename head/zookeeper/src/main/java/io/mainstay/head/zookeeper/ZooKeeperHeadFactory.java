package io.mainstay.head.zookeeper;

import io.mainstay.access.api.AuthPort;
import io.mainstay.common.Check;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.TreeNodes;
import io.mainstay.coordination.api.TreeQuorums;
import io.mainstay.coordination.api.Trees;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.PortAuthenticator;
import io.mainstay.head.base.ServerCommands;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.platform.Threads;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// ZooKeeper's client protocol, as a part of the node.
public final class ZooKeeperHeadFactory implements HeadFactory {

    private static final HeadPort PLAIN =
            new HeadPort("zookeeper", 2181, "ZooKeeper's client protocol");
    private static final HeadPort TLS =
            new HeadPort("zookeeper-tls", 2281, "ZooKeeper's client protocol over TLS", true);

    /// How often is looked whether other nodes came or went.
    private static final Duration LOOK = Duration.ofSeconds(1);

    private static final String MAX_CONNECTIONS = "zookeeper.max-connections";
    private static final String MAX_OF_ADDRESS = "zookeeper.max-connections-per-address";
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
    public List<Setting> settings() {
        return List.of(
                Setting.number(
                        MAX_CONNECTIONS,
                        "50000",
                        "connections",
                        1,
                        1_000_000,
                        "ZooKeeper clients that are let in, with and without TLS together; one more loses its connection."),
                Setting.number(
                        MAX_OF_ADDRESS,
                        "1000",
                        "connections",
                        1,
                        1_000_000,
                        "ZooKeeper clients of one address that are let in."),
                Setting.of(
                        Type.TEXT,
                        TREE_PORTS,
                        "",
                        "Ports of further trees for ZooKeeper clients, as 2182,2183: the first belongs to tree 2, the next to tree 3, up to tree 8. Each tree has znodes, sessions and locks of its own."),
                Setting.of(
                        Type.TEXT,
                        TLS_TREE_PORTS,
                        "",
                        "The same over TLS, if `tls.certificate` is set: a tree may have a port of each kind."),
                Setting.of(
                        Type.PATH,
                        SASL_USERS,
                        "",
                        "File with a line NAME:PASSWORD for each ZooKeeper client that proves itself by SASL's DIGEST-MD5; read at the start."),
                Setting.of(
                        Type.LIST,
                        SASL_SUPER_USERS,
                        "",
                        "Users of zookeeper.sasl-users that ACLs do not restrict, as ZooKeeper's superUser."),
                Setting.of(
                        Type.SWITCH,
                        SKIP_ACL,
                        "false",
                        "Skips the ACL checks of znodes for all clients of this node, as ZooKeeper's skipACL. ACLs are still stored, and a closed port still requires a user."),
                Setting.of(
                        Type.PATH,
                        CLIENT_CA,
                        "",
                        "PEM file with the certificates that sign those of ZooKeeper clients; access lists name them by the scheme x509."),
                Setting.choice(
                        CLIENT_CERTIFICATE,
                        "optional",
                        List.of("optional", "required"),
                        "With zookeeper-tls.client-ca: whether a ZooKeeper client without a certificate of its own is turned away."),
                Setting.of(
                        Type.TEXT,
                        SUPER_DIGEST,
                        "",
                        "`user:hash` of who may do everything in the tree, as ZooKeeper's DigestAuthenticationProvider.superDigest; empty: nobody."));
    }

    @Override
    public boolean yields() {
        return true;
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        List<SettingViolation> objections = new ArrayList<>();
        for (String key : List.of(TREE_PORTS, TLS_TREE_PORTS)) {
            try {
                treePorts(values, key);
            } catch (IllegalArgumentException unusable) {
                objections.add(new SettingViolation(key, key + " " + unusable.getMessage()));
            }
        }
        return objections;
    }

    private static List<Integer> treePorts(SettingValues values, String key) {
        List<Integer> ports = new ArrayList<>();
        for (String port : values.text(key).split(",")) {
            String text = port.strip();
            if (text.isEmpty()) {
                continue;
            }
            if (!text.matches("\\d{1,5}") || Integer.parseInt(text) > 65_535) {
                throw new IllegalArgumentException("has '" + text + "', which is no port");
            }
            ports.add(Integer.parseInt(text));
        }
        if (ports.size() >= Trees.MOST) {
            throw new IllegalArgumentException(
                    "names %d ports, %d are allowed".formatted(ports.size(), Trees.MOST - 1));
        }
        return ports;
    }

    @Override
    public void prepare(HeadContext context) {
        ZnodeAnnouncer.offer(context.services());
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        SettingValues values = context.settings();
        Trees trees = context.services().get(Trees.class);
        Path saslFile = values.path(SASL_USERS).orElse(null);
        SaslUsers saslUsers = saslFile == null ? SaslUsers.NOBODY : SaslUsers.read(saslFile);
        ZooKeeperHead usual = head(context, trees, Trees.USUAL, saslUsers);
        context.services().register(ServerCommands.class, new AdminCommands(usual.words().figures()));
        // A client that is silent for longer than any session has none.
        Duration idle = Duration.ofMillis(2L * usual.coordination().limits().maxSessionMs());
        TcpServer<ZooKeeperConnection> server =
                new TcpServer<>(
                        "zookeeper",
                        new TcpLimits(values.intValue(MAX_CONNECTIONS), idle),
                        true);
        List<Endpoint> endpoints = new ArrayList<>();
        List<ZooKeeperHead> all = new ArrayList<>(List.of(usual));
        try {
            for (HeadPort port : ports()) {
                if (port.isOn(values)) {
                    endpoints.add(listen(server, port(context, port), usual));
                }
            }
            List<Integer> plain = treePorts(values, TREE_PORTS);
            List<Integer> secure = TLS.isOn(values) ? treePorts(values, TLS_TREE_PORTS) : List.of();
            for (int i = 0; i < Math.max(plain.size(), secure.size()); i++) {
                int number = Trees.USUAL + 1 + i;
                ZooKeeperHead further = head(context, trees, number, saslUsers);
                all.add(further);
                if (i < plain.size()) {
                    TcpPort port = ofTree(port(context, PLAIN), number, plain.get(i));
                    endpoints.add(listen(server, port, further));
                }
                if (i < secure.size()) {
                    TcpPort port = ofTree(port(context, TLS), number, secure.get(i));
                    endpoints.add(listen(server, port, further));
                }
            }
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
        // Clients that follow the addresses would leave TLS.
        String told = TLS.isOn(values) ? "" : PLAIN.id();
        ConfigZnode config =
                new ConfigZnode(
                        usual.coordination(), context.services().get(TreeNodes.class), told);
        return new Listening(
                server,
                List.copyOf(endpoints),
                context.platform()
                        .threads()
                        .every(
                                "mainstay-zookeeper",
                                LOOK,
                                () -> {
                                    config.look();
                                    all.forEach(head -> head.cutOff().look());
                                }));
    }

    private static Endpoint listen(
            TcpServer<ZooKeeperConnection> server, TcpPort port, ZooKeeperHead head)
            throws IOException {
        return server.listen(port, () -> new ZooKeeperConnection(head));
    }

    /// The same port, with another number and for another tree.
    private static TcpPort ofTree(TcpPort usual, int tree, int port) {
        return new TcpPort(
                usual.id() + "-tree-" + tree, usual.scheme(), usual.host(), port, usual.tls());
    }

    private static ZooKeeperHead head(
            HeadContext context, Trees trees, int number, SaslUsers saslUsers) {
        SettingValues values = context.settings();
        Coordination coordination = Check.present(trees.tree(number), "no tree %d", number);
        Clients clients = new Clients(values.intValue(MAX_OF_ADDRESS));
        coordination.onSessionEnd(clients::ended);
        TreeQuorums quorums = context.services().get(TreeQuorums.class);
        return new ZooKeeperHead(
                coordination,
                clients,
                new Words(
                        new Figures(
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
                PortAuthenticator.of(context, AuthPort.ZOOKEEPER),
                new CutOff(coordination, clients),
                context.platform().clock());
    }

    private static TcpPort port(HeadContext context, HeadPort wanted) {
        SettingValues values = context.settings();
        TcpPort port = TcpPort.of(context, wanted, wanted.id());
        TcpPort.Tls tls = port.tls();
        Path ca = values.path(CLIENT_CA).orElse(null);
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
        configuration.put("maxClientCnxns", values.number(MAX_OF_ADDRESS));
        configuration.put("minSessionTimeout", coordination.limits().minSessionMs());
        configuration.put("maxSessionTimeout", coordination.limits().maxSessionMs());
        configuration.put("serverId", 0);
        return configuration;
    }

    private record Listening(
            TcpServer<ZooKeeperConnection> server, List<Endpoint> endpoints, Threads.Handle looks)
            implements Head {

        @Override
        public void close() {
            looks.close();
            server.close();
        }
    }
}
