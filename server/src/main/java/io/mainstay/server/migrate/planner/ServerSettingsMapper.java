package io.mainstay.server.migrate.planner;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.NotifyFlags;
import io.mainstay.server.migrate.planner.ServerSettingsCollector.ServerSetting;
import io.mainstay.server.migrate.project.ComposeVariables;
import io.mainstay.server.migrate.project.MigrationReport.Section;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Moves the settings of one server that have an equivalent, and names all others in the report.
final class ServerSettingsMapper {
    private static final Pattern MEMORY = Pattern.compile("(\\d{1,18})([kmg]?)(b?)");

    private final PlanDraft draft;
    private final Middleware server;

    /// The settings that are not handled yet, by normalized name.
    private final Map<String, ServerSetting> remaining;

    private ServerSettingsMapper(
            PlanDraft draft, Middleware server, Map<String, ServerSetting> settings) {
        this.draft = draft;
        this.server = server;
        remaining = new TreeMap<>(settings);
    }

    static void map(
            PlanDraft draft,
            Middleware server,
            String source,
            Map<String, ServerSetting> settings) {
        new ServerSettingsMapper(draft, server, settings).map(source);
    }

    private void map(String source) {
        remaining.forEach(
                (name, setting) -> {
                    if (requiresLogin(name + "=" + setting.value().toLowerCase(Locale.ROOT))
                            || SettingRisks.nestedRisks(name, setting.value()).stream()
                                    .anyMatch(this::requiresLogin)) {
                        draft.logins.requireLogin(server);
                    }
                });
        if (server == Middleware.REDIS) {
            mapRedis();
        } else if (server == Middleware.RABBITMQ) {
            mapRabbitUser();
        } else if (server == Middleware.ETCD) {
            mapEtcd();
        } else if (server == Middleware.KAFKA) {
            KafkaTopicDefaultsMapper.map(draft, source, this::take);
        } else if (server == Middleware.NACOS || server == Middleware.ROCKETMQ) {
            // These only require a login, as the node then does.
            List.of("nacosauthenable", "nacoscoreauthenabled", "aclenable")
                    .forEach(name -> takeValue("", name));
        }
        for (String name : List.copyOf(remaining.keySet())) {
            String key = nodeKey(name);
            if (key != null && take(name) instanceof ServerSetting setting) {
                if (key.endsWith(".port") && setting.value().equals("0")) {
                    draft.notMoved(setting.source(), setting.name());
                } else {
                    draft.set(
                            key,
                            setting.value().toLowerCase(Locale.ROOT),
                            setting.source(),
                            setting.name());
                }
            }
        }
        remaining.forEach(
                (name, setting) -> {
                    if (SettingRisks.isRisky(name, setting.value())) {
                        draft.notMovedRisk(setting.source(), setting.name());
                    } else {
                        draft.notMoved(setting.source(), setting.name());
                    }
                });
    }

    private @Nullable String nodeKey(String name) {
        return switch (server.listener + ":" + name) {
            case "redis:port",
                    "redis:portnumber",
                    "amqp:listenerstcpdefault",
                    "amqp:nodeport",
                    "nacos:serverport",
                    "nacos:nacosservermainport",
                    "nacos:nacosapplicationport",
                    "zookeeper:clientport",
                    "consul:httpport",
                    "consul:httpportnumber",
                    "seata:port" ->
                    server.portKey();
            case "consul:datacenter" -> "consul.datacenter";
            case "redis:maxclients" -> "redis.max-connections";
            case "amqp:managementtcpport" -> "rabbitmq.port";
            case "amqp:maxmessagesize" -> "amqp.message-max-bytes";
            case "amqp:channelmax" -> "amqp.channel-max";
            case "amqp:consumertimeout" -> "amqp.consumer-timeout-ms";
            case "rocketmq:listenport" -> "rocketmq-broker.port";
            case "rocketmq:autocreatetopicenable" -> "rocketmq.create-topics";
            case "rocketmq:messagedelaylevel" -> "rocketmq.delay-levels";
            case "rocketmq:transactiontimeout" -> "rocketmq.transaction-timeout-ms";
            case "rocketmq:transactioncheckinterval" -> "rocketmq.transaction-check-interval-ms";
            case "rocketmq:transactioncheckmax" -> "rocketmq.transaction-max-checks";
            case "rocketmq:maxtransfercountonmessageinmemory" -> "rocketmq.max-pull-messages";
            case "kafka:autocreatetopicsenable" -> "kafka.create-topics";
            case "kafka:numpartitions" -> "kafka.partitions";
            case "kafka:transactionmaxtimeoutms" -> "kafka.transaction-max-timeout-ms";
            case "kafka:socketrequestmaxbytes" -> "kafka.request-max-bytes";
            case "zookeeper:maxclientcnxns" -> "zookeeper.max-connections-per-address";
            case "zookeeper:minsessiontimeout" -> "coordination.min-session-ms";
            case "zookeeper:maxsessiontimeout" -> "coordination.max-session-ms";
            default -> null;
        };
    }

    private boolean requiresLogin(String assignment) {
        return assignment.matches(
                switch (server) {
                    case REDIS ->
                            "(requirepass|password|passwordfile|user|aclfile|include|tlscacertfile)=.+";
                    case NACOS -> "nacos(core)?authenabled?=(?!false).+";
                    case ROCKETMQ -> "(aclenable|authenticationenabled)=(?!false).+";
                    case CONSUL ->
                            "(?s)\\w*(acl|token)\\w*=.+|(hcl|localconfig)=.*(acl|verify_incoming).*";
                    case ETCD -> "(rootpassword(file)?|clientcertauth|authtoken)=(?!false).*";
                    // Seata's server checks no credentials.
                    case SEATA -> "";
                    case RABBITMQ ->
                            "(authbackends\\w*|defaultpassfile)=.+|defaultpass=(?!guest$).+";
                    default ->
                            "\\w*(sasl|jaas|auth|password)\\w*=(?!false|no$).+|.*=.*(sasl_|jaas).*";
                });
    }

    private void mapRedis() {
        for (String name : List.of("requirepass", "password")) {
            if (take(name) instanceof ServerSetting password && !password.value().isEmpty()) {
                draft.logins.addUser(
                        server, "default", password.value(), List.of(), password.source());
                draft.moved(password.source(), password.name());
            }
        }
        if (draft.merged.contains(server)) {
            // The limit of a cache would evict the keys of the other servers.
            drop("merged servers do not evict", "maxmemory", "maxmemorypolicy");
        } else if (remaining.containsKey("replicaof") || remaining.containsKey("slaveof")) {
            drop("replicas do not evict", "maxmemory", "maxmemorypolicy");
        } else if (!hasMemoryLimit(remaining)) {
            // A node always has a limit, at which the policy would begin to evict.
            drop("Redis does not evict without maxmemory", "maxmemorypolicy");
        }
        if (take("maxmemory") instanceof ServerSetting limit) {
            mapRedisLimit(limit);
        }
        if (take("maxmemorypolicy") instanceof ServerSetting policy) {
            String name = policy.value().toLowerCase(Locale.ROOT);
            if (EvictionPolicy.ofExternalName(name) == null) {
                draft.notMovedRisk(policy.source(), policy.name());
            } else if (draft.claim("maxmemory-policy", name, policy.source())) {
                draft.redisEviction = name;
                draft.moved(policy.source(), policy.name());
            }
        }
        if (take("notifykeyspaceevents") instanceof ServerSetting events
                && !events.value().isEmpty()) {
            if (NotifyFlags.parse(events.value()) < 0) {
                draft.notMovedRisk(events.source(), events.name());
            } else {
                draft.redisEvents =
                        NotifyFlags.format(NotifyFlags.parse(draft.redisEvents + events.value()));
                draft.moved(events.source(), events.name());
            }
        }
        drop("writes are always durable", "appendonly", "appendfsync", "save");
    }

    /// Returns whether a Redis server with these settings evicts keys.
    static boolean isEvicting(Map<String, ServerSetting> settings) {
        return hasMemoryLimit(settings)
                && settings.get("maxmemorypolicy") instanceof ServerSetting policy
                && !policy.value().equalsIgnoreCase("noeviction");
    }

    private static boolean hasMemoryLimit(Map<String, ServerSetting> settings) {
        return settings.get("maxmemory") instanceof ServerSetting limit
                && !limit.value().matches("(?i)0+[kmg]?b?");
    }

    /// Lists settings as not moved, for a reason that needs no question.
    private void drop(String reason, String... names) {
        for (String name : names) {
            if (remaining.remove(name) instanceof ServerSetting setting) {
                draft.notMoved(setting.source(), setting.name() + " (" + reason + ")");
            }
        }
    }

    private void mapRedisLimit(ServerSetting limit) {
        Matcher size = MEMORY.matcher(limit.value().toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            draft.notMovedRisk(limit.source(), limit.name());
            return;
        }
        int exponent = size.group(2).isEmpty() ? 0 : 1 + "kmg".indexOf(size.group(2));
        long bytes =
                (long)
                        (Long.parseLong(size.group(1))
                                * Math.pow(size.group(3).isEmpty() ? 1_000 : 1_024, exponent));
        if (draft.claim("maxmemory", bytes, limit.source())) {
            draft.redisMaxBytes = bytes;
            draft.moved(limit.source(), limit.name());
        }
    }

    private void mapEtcd() {
        if (take("rootpassword") instanceof ServerSetting password && !password.value().isEmpty()) {
            draft.logins.addUser(server, "root", password.value(), List.of(), password.source());
            draft.moved(password.source(), password.name());
        }
        if (take("listenclienturls") instanceof ServerSetting urls) {
            List<String> ports =
                    Stream.of(urls.value().split(","))
                            .map(url -> url.strip().replaceFirst("^http://.*:", ""))
                            .distinct()
                            .toList();
            if (ports.size() == 1 && ports.getFirst().matches("[1-9]\\d*")) {
                draft.set(server.portKey(), ports.getFirst(), urls.source(), urls.name());
            } else {
                draft.notMovedRisk(urls.source(), urls.name());
            }
        }
        // etcd stores its users with its keys, so its settings do not show whether it requires a
        // login.
        if (!takeValue("", "allownoneauthentication").matches("(?i)yes|true")) {
            draft.logins.onUnreadSettings(server);
        }
    }

    private void mapRabbitUser() {
        String user = takeValue(AccessLimits.GUEST, "defaultuser", "username");
        String password = takeValue(AccessLimits.GUEST, "defaultpass", "password");
        String vhost = takeValue("/", "defaultvhost", "vhost");
        draft.logins.addVhost(vhost);
        if (!LoginPlanner.isGuest(user, password)) {
            draft.logins.requireLogin(server);
            draft.logins.addUser(server, user, password, List.of(vhost), "the server's settings");
            draft.report.add(
                    Section.NOT_MOVED,
                    "RabbitMQ's administrator tag, which would cover the whole node, of",
                    user);
        }
    }

    private String takeValue(String defaultValue, String... names) {
        for (String name : names) {
            if (take(name) instanceof ServerSetting setting && !setting.value().isEmpty()) {
                draft.moved(setting.source(), setting.name());
                return setting.value();
            }
        }
        return defaultValue;
    }

    /// Removes a setting. Returns `null` if it is not set, or has a variable without a value.
    private @Nullable ServerSetting take(String name) {
        ServerSetting setting = remaining.remove(name);
        if (setting != null && !ComposeVariables.isResolved(setting.value())) {
            draft.report.add(
                    Section.QUESTIONS,
                    "%s of %s uses a variable without a value: pass --set %s=VALUE"
                            .formatted(
                                    setting.name(),
                                    setting.source(),
                                    ComposeVariables.firstUnset(setting.value())));
            return null;
        }
        return setting;
    }
}
