package io.mainstay.server.migrate.planner;

import io.mainstay.common.NamespaceName;
import io.mainstay.gateway.file.SpringEnvironment;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.SpringApplication;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the servers that an application uses, from the standard properties of their Spring clients.
final class ClientFinder {
    private static final Pattern ADDRESS =
            Pattern.compile(
                    "(?:(?<scheme>[\\w+]+)://)?(?:(?<login>[^/]*)@)?(?<host>\\[[\\p{XDigit}:.]+]|[\\w.-]+)(?::(?<port>\\d{1,5}))?(?<path>/[^?]*)?(?:\\?.*)?");

    private final SpringApplication application;
    private final PlanDraft draft;
    private final List<MiddlewareClient> clients = new ArrayList<>();

    private ClientFinder(SpringApplication application, PlanDraft draft) {
        this.application = application;
        this.draft = draft;
    }

    static List<MiddlewareClient> find(SpringApplication application, PlanDraft draft) {
        ClientFinder finder = new ClientFinder(application, draft);
        finder.findNacos("discovery");
        finder.findNacos("config");
        finder.findNacosOfLibraries();
        finder.findRegistries();
        finder.findConsul();
        finder.findEtcd();
        finder.findConfigServer();
        finder.findRedis();
        finder.findQueueBrokers();
        finder.findRocketMq();
        finder.findKafka();
        finder.findSeata();
        finder.reportOthers();
        return finder.clients;
    }

    private void findNacos(String part) {
        if (NacosReferences.isUsed(application, part)) {
            UnaryOperator<String> value = key -> NacosReferences.value(application, part, key);
            add(
                    Middleware.NACOS,
                    value.apply("server-addr"),
                    value.apply("username"),
                    value.apply("password"),
                    NacosReferences.namespace(value.apply("namespace")));
        }
    }

    /// Seata and Sentinel have Nacos clients of their own.
    private void findNacosOfLibraries() {
        List<String> parents =
                new ArrayList<>(
                        application.environment().children("spring.cloud.sentinel.datasource"));
        for (String part : List.of("seata.registry", "seata.config")) {
            if (isUsed("seata") && application.value(part + ".type").equalsIgnoreCase("nacos")) {
                parents.add(part);
            }
        }
        for (String parent : parents) {
            UnaryOperator<String> value = key -> application.value(parent + ".nacos." + key);
            if (application.has(parent + ".nacos.server-addr")) {
                add(
                        Middleware.NACOS,
                        value.apply("server-addr"),
                        value.apply("username"),
                        value.apply("password"),
                        NacosReferences.namespace(value.apply("namespace")));
            }
        }
    }

    private void findRegistries() {
        if (isUsed("eureka.client")
                || (application.has("eureka.instance") && !application.has("eureka.client"))) {
            add(
                    Middleware.EUREKA,
                    application.value(
                            "eureka.client.service-url.default-zone", "eureka.client.service-url"),
                    "",
                    "");
        }
        if (isUsed("spring.cloud.zookeeper")) {
            add(
                    Middleware.ZOOKEEPER,
                    application.value("spring.cloud.zookeeper.connect-string"),
                    "",
                    "");
        }
        String dubbo = application.value("dubbo.registry.address");
        UnaryOperator<String> value =
                key ->
                        application.valueOr(
                                NacosReferences.parameter(dubbo, key, ""),
                                "dubbo.registry." + key,
                                "dubbo.registry.parameters." + key);
        if (dubbo.matches("(nacos|zookeeper)://.*")) {
            add(
                    dubbo.startsWith("nacos") ? Middleware.NACOS : Middleware.ZOOKEEPER,
                    dubbo,
                    value.apply("username"),
                    value.apply("password"),
                    NacosReferences.namespace(value.apply("namespace")));
        }
    }

    private void findConsul() {
        if (!ConsulPlanner.isClient(application)) {
            return;
        }
        String prefix = "spring.cloud.consul";
        List<String> imported = ConsulPlanner.importedAddresses(application);
        imported.forEach(address -> add(Middleware.CONSUL, address, "", ""));
        if (imported.isEmpty() || application.has(prefix + ".host")) {
            add(Middleware.CONSUL, hostAndPort(prefix, Middleware.CONSUL), "", "");
        }
        checkTls(Middleware.CONSUL, application.value(prefix + ".scheme"));
        if (!application
                .value(
                        prefix + ".discovery.acl-token",
                        prefix + ".config.acl-token",
                        prefix + ".token",
                        "consul.token")
                .isEmpty()) {
            draft.logins.requireLogin(Middleware.CONSUL);
            manual("Replace Consul's ACL token with one from 'mainstay user token create' in");
        }
    }

    /// Spring has no etcd client, so these are the prefixes that the starters for jetcd use.
    private void findEtcd() {
        for (String prefix : List.of("etcd", "jetcd", "spring.etcd", "spring.cloud.etcd")) {
            String endpoints = application.value(prefix + ".endpoints", prefix + ".uris");
            if (isUsed(prefix) && !endpoints.isEmpty()) {
                add(
                        Middleware.ETCD,
                        endpoints,
                        application.value(prefix + ".user", prefix + ".username"),
                        application.value(prefix + ".password"));
            } else if (isUsed(prefix)) {
                manual("Check the address and login of etcd below '" + prefix + "' in");
            }
        }
    }

    private void findConfigServer() {
        if (!ConfigServerPlanner.isClient(application)) {
            return;
        }
        String user = application.valueOr("user", "spring.cloud.config.username");
        String password = application.value("spring.cloud.config.password");
        if (application.value("spring.cloud.config.discovery.enabled").equalsIgnoreCase("true")) {
            addDiscovering(Middleware.CONFIG_SERVER, user, password);
            return;
        }
        // Of several optional imports, a container cannot use the one for its own localhost.
        String imported =
                application.imports().stream()
                        .filter(each -> each.startsWith("configserver:"))
                        .map(each -> each.substring("configserver:".length()))
                        .reduce(
                                (earlier, later) ->
                                        application.launch().isInContainer()
                                                        && later.matches(
                                                                ".*[/@]("
                                                                        + MiddlewareClient.LOOPBACK
                                                                        + ")\\b.*")
                                                ? earlier
                                                : later)
                        .orElse("");
        add(
                Middleware.CONFIG_SERVER,
                imported.isEmpty() ? application.value("spring.cloud.config.uri") : imported,
                user,
                password);
    }

    private void findRedis() {
        String prefix =
                application.has("spring.data.redis.host") || !application.has("spring.redis")
                        ? "spring.data.redis"
                        : "spring.redis";
        if (!application.has(prefix)) {
            return;
        }
        add(
                Middleware.REDIS,
                application.valueOr(
                        hostAndPort(prefix, Middleware.REDIS),
                        prefix + ".url",
                        prefix + ".cluster.nodes"),
                application.valueOr("default", prefix + ".username"),
                application.value(prefix + ".password"));
        if (application.has(prefix + ".sentinel")) {
            manual("Point the Sentinel nodes of these applications to port 26379 of Mainstay");
            if (application.value(prefix + ".sentinel.password").isEmpty()) {
                manual(
                        "On a node with users, set redis-sentinel.anonymous=true, or give a Sentinel password to");
            }
        }
        if (!application.value(prefix + ".database").matches("\\d?|1[0-5]")) {
            manual("Select a Redis database from 0 to 15 in");
        }
        checkTls(Middleware.REDIS, application.value(prefix + ".ssl.enabled", prefix + ".ssl"));
    }

    private void findQueueBrokers() {
        String rabbit = "spring.rabbitmq";
        if (application.has(rabbit)) {
            add(
                    Middleware.RABBITMQ,
                    application.valueOr(
                            hostAndPort(rabbit, Middleware.RABBITMQ), rabbit + ".addresses"),
                    application.valueOr("guest", rabbit + ".username"),
                    application.valueOr("guest", rabbit + ".password"),
                    application.valueOr("/", rabbit + ".virtual-host"));
            checkTls(Middleware.RABBITMQ, application.value(rabbit + ".ssl.enabled"));
        }
        String broker = application.value("spring.activemq.broker-url");
        if (application.has("spring.activemq") && !broker.startsWith("vm:")) {
            add(
                    Middleware.ACTIVEMQ,
                    broker.replaceAll("^failover:/*\\(?|\\).*", ""),
                    application.value("spring.activemq.user"),
                    application.value("spring.activemq.password"),
                    "/");
        }
    }

    private void findRocketMq() {
        for (String prefix :
                List.of(
                        "rocketmq.producer",
                        "rocketmq.consumer",
                        "spring.cloud.stream.rocketmq.binder")) {
            String servers = application.value(prefix + ".name-server", "rocketmq.name-server");
            boolean isOnlyConsumer =
                    prefix.endsWith("consumer") && !application.has("rocketmq.producer");
            if (!servers.isEmpty() && (application.has(prefix) || isOnlyConsumer)) {
                add(
                        Middleware.ROCKETMQ,
                        servers,
                        application.value(prefix + ".access-key"),
                        application.value(prefix + ".secret-key"));
            }
        }
    }

    private void findKafka() {
        String binder = "spring.cloud.stream.kafka.binder";
        // Applications that build their own clients keep Kafka's name below a prefix of their own.
        List<String> ownKeys =
                application.environment().activeDocuments().stream()
                        .flatMap(List::stream)
                        .map(entry -> entry.key().replaceFirst("\\[\\d+]$", ""))
                        .filter(
                                key ->
                                        SpringEnvironment.relaxed(key)
                                                .matches("(?!spring).*bootstrapservers"))
                        .distinct()
                        .toList();
        for (String key : ownKeys) {
            add(Middleware.KAFKA, application.value(key), "", "");
            manual(
                    "Check whether the Kafka clients of "
                            + key
                            + " need a login, which is not read, in");
        }
        boolean hasAddress =
                application.has("spring.kafka.bootstrap-servers")
                        || application.has(binder + ".brokers");
        if (ownKeys.isEmpty()
                ? !application.has("spring.kafka") && !application.has(binder)
                : !hasAddress) {
            return;
        }
        String jaas =
                application.value(
                        "spring.kafka.properties.sasl.jaas.config",
                        "spring.kafka.producer.properties.sasl.jaas.config",
                        "spring.kafka.consumer.properties.sasl.jaas.config",
                        binder + ".configuration.sasl.jaas.config");
        UnaryOperator<String> option =
                name ->
                        Pattern.compile(name + "\\s*=\\s*(['\"])(.*?)\\1")
                                .matcher(jaas)
                                .results()
                                .map(match -> match.group(2))
                                .findFirst()
                                .orElse("");
        // Producers, consumers and the binder may each have brokers of their own.
        add(
                Middleware.KAFKA,
                Stream.of(
                                "spring.kafka.bootstrap-servers",
                                "spring.kafka.producer.bootstrap-servers",
                                "spring.kafka.consumer.bootstrap-servers",
                                binder + ".brokers")
                        .map(application::value)
                        .filter(each -> !each.isEmpty())
                        .collect(Collectors.joining(",")),
                option.apply("username"),
                option.apply("password"));
        String protocol =
                application.value(
                        "spring.kafka.security.protocol",
                        "spring.kafka.properties.security.protocol",
                        "spring.kafka.producer.security.protocol",
                        "spring.kafka.consumer.security.protocol",
                        "spring.kafka.producer.properties.security.protocol",
                        "spring.kafka.consumer.properties.security.protocol",
                        binder + ".configuration.security.protocol");
        checkTls(Middleware.KAFKA, protocol);
        if (!protocol.matches("(?i)|plaintext") && !jaas.contains("PlainLoginModule")) {
            draft.logins.requireLogin(Middleware.KAFKA);
            manual("Set up the Kafka login of these applications; only SASL PLAIN moves");
        }
    }

    private void findSeata() {
        if (application.value("seata.enabled").equalsIgnoreCase("false")) {
            return;
        }
        Path ownFile = application.module().resolve("src/main/resources/registry.conf");
        if (draft.files.contains(ownFile)) {
            draft.report.addRisk(
                    "Seata's registry.conf and file.conf are not read. If they name a registry, set the node's seata.registry.* as the guide 'Migrate from Seata' shows",
                    "seata-registry-conf");
        } else if (!application.has("seata")) {
            return;
        }
        String registry = SeataRegistryPlanner.registryOf(application);
        if (registry.equals("file")) {
            add(Middleware.SEATA, application.value("seata.service.grouplist"), "", "");
        } else {
            addDiscovering(Middleware.SEATA, "", "");
        }
        if (registry.equals("eureka")) {
            add(Middleware.EUREKA, application.value("seata.registry.eureka.service-url"), "", "");
        } else if (registry.equals("zk")) {
            add(Middleware.ZOOKEEPER, application.value("seata.registry.zk.server-addr"), "", "");
        }
        if (!application.value("seata.access-key").isEmpty()) {
            draft.logins.requireLogin(Middleware.SEATA);
            manual("Replace seata.access-key with a token from 'mainstay user token create' in");
        }
    }

    private void reportOthers() {
        Map.of(
                        "spring.cloud.vault",
                        "Vault",
                        "xxl.job",
                        "XXL-JOB",
                        "spring.cloud.sentinel.transport.dashboard",
                        "Sentinel's dashboard")
                .forEach(
                        (prefix, title) -> {
                            if (application.has(prefix)) {
                                draft.report.add(
                                        Section.STAYS,
                                        "Servers whose protocol Mainstay lacks",
                                        title);
                            }
                        });
        for (String prefix :
                List.of(
                        "apollo",
                        "redisson",
                        "spring.redis.redisson",
                        "spring.cloud.stream.binders",
                        "spring.artemis",
                        "mqtt",
                        "rocketmq.producer.endpoints")) {
            if (application.has(prefix)) {
                manual(
                        "Check the addresses and logins below '"
                                + prefix
                                + "', which are not read, in");
            }
        }
    }

    private boolean isUsed(String prefix) {
        return application.has(prefix)
                && !application.value(prefix + ".enabled").equalsIgnoreCase("false");
    }

    private String hostAndPort(String prefix, Middleware server) {
        return application.valueOr("localhost", prefix + ".host")
                + ":"
                + application.valueOr("" + server.defaultPort, prefix + ".port");
    }

    private void checkTls(Middleware server, String schemeOrFlag) {
        if (schemeOrFlag.matches("(?i)true|https|rediss|amqps|.*ssl")) {
            manual("Set tls.certificate and the TLS port of " + server.title + " for");
        }
    }

    private void add(Middleware server, String addresses, String user, String password) {
        add(server, addresses, user, password, NamespaceName.DEFAULT);
    }

    /// @param addresses URLs or `host:port`; credentials and a virtual host in them take precedence
    private void add(
            Middleware server, String addresses, String user, String password, String scope) {
        for (String each : (addresses.isEmpty() ? "localhost" : addresses).split("[,;]")) {
            Matcher address = ADDRESS.matcher(each.strip());
            if (!address.matches() || port(server, address) > 65_535) {
                draft.report.add(
                        Section.QUESTIONS,
                        "What is the address of "
                                + server.title
                                + "? It is not HOST:PORT or a URL in",
                        application.name());
                continue;
            }
            checkTls(server, String.valueOf(address.group("scheme")));
            String login = address.group("login");
            int colon = login == null ? -1 : login.indexOf(':');
            String path = Objects.requireNonNullElse(address.group("path"), "");
            if (server == Middleware.CONFIG_SERVER
                    ? path.length() > 1
                    : server == Middleware.EUREKA && !path.matches("(/eureka(/v2)?)?/?")) {
                manual("Remove the context path from the URL of " + server.title + " in");
            }
            clients.add(
                    new MiddlewareClient(
                            server,
                            application.name(),
                            application.launch().isInContainer(),
                            address.group("host").toLowerCase(Locale.ROOT),
                            port(server, address),
                            login != null && colon > 0 ? decode(login.substring(0, colon)) : user,
                            login == null ? password : decode(login.substring(colon + 1)),
                            server == Middleware.RABBITMQ && path.length() > 1
                                    ? decode(path.substring(1))
                                    : scope));
        }
    }

    private void addDiscovering(Middleware server, String user, String password) {
        clients.add(
                new MiddlewareClient(
                        server,
                        application.name(),
                        application.launch().isInContainer(),
                        "",
                        server.defaultPort,
                        user,
                        password,
                        NamespaceName.DEFAULT));
    }

    private static int port(Middleware server, Matcher address) {
        if (address.group("port") != null) {
            return Integer.parseInt(address.group("port"));
        }
        return switch (server == Middleware.NACOS ? "" : String.valueOf(address.group("scheme"))) {
            case "http" -> 80;
            case "https" -> 443;
            default -> server.defaultPort;
        };
    }

    private static String decode(String text) {
        return URLDecoder.decode(
                text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"),
                StandardCharsets.UTF_8);
    }

    private void manual(String step) {
        draft.report.add(Section.MANUAL, step, application.name());
    }
}
