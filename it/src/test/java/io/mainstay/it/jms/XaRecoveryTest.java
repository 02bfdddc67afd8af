package io.mainstay.it.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.jms.NarayanaProcessor.Crash;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.FaultProxy;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import javax.transaction.xa.XAResource;

/// Crashes [NarayanaProcessor] in both phases of a commit, and then kills each node under it. Every
/// message must be in the database and in the output queue exactly once.
@Timeout(600)
@LongTest
class XaRecoveryTest extends JmsTestBase {
    private static final int MESSAGES_PER_NODE = 60;
    private static final int RESETS = 30;

    private final Queue in = new ActiveMQQueue("in");
    private final Queue out = new ActiveMQQueue("out");
    private final List<String> sent = new ArrayList<>();
    @TempDir private Path home;
    private String url;

    @Override
    protected ConnectionFactory factory() {
        return new ActiveMQConnectionFactory(url);
    }

    @BeforeEach
    void createTable() throws SQLException {
        try (var database = DriverManager.getConnection(databaseUrl())) {
            database.createStatement().execute("create table processed (text varchar)");
        }
    }

    @Test
    void connectionResetsNeitherLoseNorDuplicate() throws Exception {
        try (var node = NodeProcess.start(home.resolve("node"));
                var proxy = FaultProxy.open(node.port("openwire"))) {
            url = "tcp://127.0.0.1:" + node.port("openwire");
            Session session = session();
            try (JavaProcess _ =
                    start(
                            Crash.NEVER,
                            "failover:(tcp://127.0.0.1:%d)?maxReconnectDelay=100"
                                    .formatted(proxy.port()))) {
                for (int i = 0; i < RESETS; i++) {
                    sendMore(20);
                    awaitOutput(session, sent.size() - 19);
                    proxy.resetConnections();
                }
                awaitEnd(session);
            } finally {
                System.out.println(Files.readString(home.resolve(Crash.NEVER + ".log")));
            }
            assertProcessedOnce(session);
            assertThat(home.resolve(Crash.NEVER + ".log"))
                    .content()
                    .doesNotContain("HeuristicMixedException");
        }
    }

    @Test
    void crashesNeitherLoseNorDuplicate() throws Exception {
        try (var cluster = TestCluster.processes(home, 3)) {
            cluster.awaitBalanced();
            url =
                    cluster.nodes().stream()
                            .map(node -> "tcp://127.0.0.1:" + node.port("openwire"))
                            .collect(
                                    Collectors.joining(
                                            ",",
                                            "failover:(",
                                            ")?randomize=false&maxReconnectDelay=100"));
            try {
                runUnderFaults(cluster);
            } finally {
                closeConnections();
            }
        }
    }

    private void runUnderFaults(TestCluster<NodeProcess> cluster) throws Exception {
        Session session = session();
        XAResource resource =
                ((XAConnection) connect(new ActiveMQXAConnectionFactory(url), null))
                        .createXASession()
                        .getXAResource();
        sendMore(2);
        for (Crash crash : List.of(Crash.AFTER_PREPARE, Crash.BEFORE_COMMIT)) {
            try (JavaProcess processor = start(crash, url)) {
                await().atMost(DEADLINE)
                        .untilAsserted(
                                () -> assertThat(processor.isAlive()).as(processor::log).isFalse());
                assertThat(processor.exitCode())
                        .as(processor.log())
                        .isEqualTo(NarayanaProcessor.CRASH_EXIT_CODE);
            }
        }
        assertThat(resource.recover(XAResource.TMSTARTRSCAN)).hasSize(2);
        await().atMost(DEADLINE.multipliedBy(3))
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> isInDoubt(cluster));

        try (JavaProcess processor = start(Crash.NEVER, url)) {
            try {
                for (NodeProcess node : cluster.nodes()) {
                    awaitOutput(session, sent.size());
                    sendMore(MESSAGES_PER_NODE);
                    awaitOutput(session, sent.size() - MESSAGES_PER_NODE + 1);
                    node.kill();
                    node.restart();
                }
                awaitEnd(session);
            } finally {
                System.out.println(processor.log());
            }
        }
        assertProcessedOnce(session);
    }

    private void awaitEnd(Session session) throws JMSException {
        awaitOutput(session, sent.size());
        // The next transaction begins after the database has committed the last one.
        send(session, in, "end");
        awaitOutput(session, sent.size() + 1);
    }

    private void assertProcessedOnce(Session session) throws Exception {
        assertThat(browse(session.createBrowser(in))).isEmpty();
        assertThat(browse(session.createBrowser(out)))
                .filteredOn(text -> !text.equals("end"))
                .containsExactlyInAnyOrderElementsOf(sent);
        assertThat(rows()).containsExactlyInAnyOrderElementsOf(sent);
    }

    private static boolean isInDoubt(TestCluster<NodeProcess> cluster) throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            if (TestHttp.get(node.httpUrl() + "/metrics")
                    .body()
                    .contains("code=\"queue-transactions-in-doubt\"} 1")) {
                return true;
            }
        }
        return false;
    }

    /// One transaction, so that the processor is still busy afterwards.
    private void sendMore(int count) throws JMSException {
        try (Connection connection = connect(factory(), null)) {
            Session session = session(connection, Session.SESSION_TRANSACTED);
            for (int i = 0; i < count; i++) {
                sent.add("m" + sent.size());
                send(session, in, sent.getLast());
            }
            session.commit();
        }
    }

    private void awaitOutput(Session session, int count) {
        await().atMost(DEADLINE.multipliedBy(2))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> browse(session.createBrowser(out)).size() >= count);
    }

    private List<String> rows() throws SQLException {
        List<String> texts = new ArrayList<>();
        try (var database = DriverManager.getConnection(databaseUrl());
                var found =
                        database.createStatement()
                                .executeQuery("select text from processed where text <> 'end'")) {
            while (found.next()) {
                texts.add(found.getString(1));
            }
        }
        return texts;
    }

    private String databaseUrl() {
        return "jdbc:h2:" + home.resolve("database") + ";WRITE_DELAY=0";
    }

    private JavaProcess start(Crash crash, String brokerUrl) {
        List<String> flags = new ArrayList<>(JavaProcess.quickStartFlags("128m"));
        flags.add("-Dcom.arjuna.ats.arjuna.objectstore.objectStoreDir=" + home.resolve("narayana"));
        flags.add("-DObjectStoreEnvironmentBean.objectStoreDir=" + home.resolve("narayana"));
        return JavaProcess.start(
                new JavaProcess.Command(
                        "processor",
                        JavaProcess.sameJava(),
                        flags,
                        System.getProperty("java.class.path"),
                        NarayanaProcessor.class.getName(),
                        List.of(brokerUrl, databaseUrl(), crash.name()),
                        home.resolve(crash + ".log")));
    }
}
