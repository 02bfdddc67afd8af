package io.mainstay.it.upgrade;

import io.mainstay.testkit.TestHttp;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// The content of a release's checked-in data directory: how it was written, and how it is
/// verified.
///
/// Everything exists twice, under names that end with its part: [#SNAPSHOT] is in the snapshots,
/// and [#TAIL] only in the log behind them.
final class ReleasedData {

    static final String SNAPSHOT = "snapshot";
    static final String TAIL = "tail";

    static final String ARCHIVE = "node.zip.gz";
    static final String NAMES = "names.txt";

    /// The longest times that the settings allow, so that little expires.
    static final List<String> SETTINGS =
            List.of(
                    "groups.data=2",
                    "gateway.port=0",
                    "journal.segment-bytes=16MiB",
                    "coordination.max-session-ms=3600000",
                    "transactions.keep-ms=31536000000",
                    "mqtt.max-session-expiry-seconds=4294967295",
                    "rocketmq-grpc.enabled=true",
                    "etcd.enabled=true",
                    "consul.enabled=true");

    /// State of one kind.
    interface Content {
        void write(NodeClients clients, String part) throws Exception;

        void verify(NodeClients clients, String part) throws Exception;
    }

    private static final List<Content> SINCE_0_2_0 =
            List.of(
                    new AdminContent(),
                    new QueueContent(),
                    new CoordinationContent(),
                    new TransactionContent(),
                    new TopicContent(),
                    new KafkaTransactionContent(),
                    new ShareGroupContent());

    private static final List<Content> SINCE_0_3_0 =
            List.of(
                    new TeamContent(),
                    new NacosContent(),
                    new KeyspaceContent(),
                    new MqttContent(),
                    new JmsContent(),
                    new RocketMqContent(),
                    new SealedContent());

    private static final List<Content> SINCE_0_4_0 =
            List.of(new KvContent(), new UndecidedMessageContent(), new ScriptContent());

    private ReleasedData() {}

    private static List<Content> contentOf(Release release) {
        return switch (release) {
            case V0_2_0 -> SINCE_0_2_0;
            case V0_3_0 -> Stream.concat(SINCE_0_2_0.stream(), SINCE_0_3_0.stream()).toList();
            case V0_4_0 ->
                    Stream.concat(contentOf(Release.V0_3_0).stream(), SINCE_0_4_0.stream())
                            .toList();
        };
    }

    /// Creates the first user, and leaves ZooKeeper's port open.
    static void createAdministrator(NodeClients clients) throws Exception {
        TestHttp.call(
                "PUT",
                clients.node().httpUrl() + "/api/v1/users/" + NodeClients.USER,
                "{\"role\":\"ADMIN\",\"password\":\"" + NodeClients.PASSWORD + "\"}");
        clients.api("PUT", "access", "{'open':['zookeeper']}");
        clients.api(
                "PUT", "messaging/permissions/root", "{'configure':'.*','write':'.*','read':'.*'}");
        clients.facts()
                .put(
                        "token",
                        clients.api("PUT", "users/root/tokens/seata", "").get("token").asString());
    }

    static void write(Release release, NodeClients clients, String part) throws Exception {
        List<Callable<Object>> tasks = new ArrayList<>();
        for (Content content : contentOf(release)) {
            tasks.add(
                    () -> {
                        content.write(clients, part);
                        return content;
                    });
        }
        runAll(tasks);
    }

    static void verify(Release release, NodeClients clients) throws Exception {
        List<Callable<Object>> tasks = new ArrayList<>();
        for (Content content : contentOf(release)) {
            for (String part : List.of(SNAPSHOT, TAIL)) {
                tasks.add(
                        () -> {
                            content.verify(clients, part);
                            return content;
                        });
            }
        }
        runAll(tasks);
    }

    /// Runs them side by side, since most of their time is spent waiting for groups to form.
    private static void runAll(List<Callable<Object>> tasks) throws Exception {
        List<Throwable> failures = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Object> task : threads.invokeAll(tasks)) {
                if (task.state() == Future.State.FAILED) {
                    failures.add(task.exceptionNow());
                }
            }
        }
        if (!failures.isEmpty()) {
            AssertionError all = new AssertionError(failures.toString());
            failures.forEach(all::addSuppressed);
            throw all;
        }
    }
}
