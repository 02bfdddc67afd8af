package io.mainstay.server.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.Role;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.tcp.PortlessServer;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.server.contract.WireClient.Login;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/// The behaviour that the connections of all queue protocols have in common.
///
/// The connections, their guards and the node's domains are the production classes. The sockets are
/// in memory, and the connections' timers run in virtual time.
@ParameterizedClass
@EnumSource
class QueueProtocolContractTest {
    private static final String ADMIN = "admin";
    private static final int MAX_CONNECTIONS = 3;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration SHORT_DELAY = Duration.ofMillis(200);
    private static final Duration LONGER_THAN_ANY_TIMEOUT = Duration.ofMinutes(3);

    /// Above the size of a small delivery, and within one frame.
    private static final String LARGE_BODY = "x".repeat(100_000);

    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static PortlessNode node;
    private static PortlessServer server;

    @Parameter QueueProtocol protocol;

    private final VirtualEventLoop loop = new VirtualEventLoop();
    private final MemoryTree memory = MemoryTree.ofJvm(0);
    private final SettableAlarm alarm = new SettableAlarm();
    private final List<WireClient> clients = new ArrayList<>();
    private final String destination = newName();
    private MessagingListener listener;

    private static final class SettableAlarm implements PublishAlarm {
        private final List<Runnable> listeners = new ArrayList<>();
        private volatile boolean blocked;

        void set(boolean value) {
            blocked = value;
            listeners.forEach(Runnable::run);
        }

        @Override
        public String reason(String vhost) {
            return blocked ? "low on disk" : "";
        }

        @Override
        public void addListener(Runnable listener) {
            listeners.add(listener);
        }
    }

    @BeforeAll
    static void startNode(@TempDir Path directory) throws Exception {
        node = new PortlessNode(directory);
        node.addUser(ADMIN);
        server = new PortlessServer();
    }

    @AfterAll
    static void stopNode() {
        server.close();
        node.close();
    }

    @BeforeEach
    void prepare() {
        listener = node.listener(protocol.port, alarm, memory, MAX_CONNECTIONS);
        node.declareQueue(destination);
    }

    @AfterEach
    void closedConnectionsHoldNothing() {
        clients.forEach(client -> client.socket.close());
        await("an empty connection list", () -> node.messaging().clients().connections().isEmpty());
        for (PoolKind kind : PoolKind.values()) {
            await("an empty pool " + kind, () -> memory.pool(kind).usedBytes() == 0);
        }
    }

    // Logging in.

    @Test
    void wrongPasswordIsRejected() {
        WireClient client = startLogin(new Login(ADMIN, "wrong", newName(), false));

        awaitClosed(client);
        assertThat(client.loggedIn).isFalse();
        assertThat(client.error).isNotNull();
    }

    @Test
    void clientThatDoesNotLogInIsClosedAtTheTimeout() {
        WireClient silent = accept();
        WireClient slow = accept();
        WireClient user = connect();

        loop.advance(protocol.loginTimeout.minus(SECOND));
        slow.writeLogin(new Login(ADMIN, PortlessNode.PASSWORD, newName(), false));
        // A protocol header, or the beginning of the first frame.
        slow.out().writerIndex(8);
        slow.socket.setClientReads(false);
        send(slow);
        assertThat(silent.socket.isOpen() && slow.socket.isOpen()).isTrue();

        loop.advance(SECOND);
        assertThat(silent.socket.isOpen()).isFalse();
        assertThat(slow.socket.isOpen()).isFalse();
        assertThat(user.socket.isOpen()).isTrue();
    }

    @Test
    void connectionLimitRejectsAClientUntilAnotherHasGone() {
        for (int i = 0; i < MAX_CONNECTIONS; i++) {
            connect();
        }
        WireClient excess = startLogin(login(false));
        awaitClosed(excess);
        assertThat(excess.error).contains("connection limit");

        clients.getFirst().socket.closeClientEnd();
        // An MQTT connection counts until its session is closed, on another thread.
        awaitClosed(clients.getFirst());
        connect();
    }

    // Heartbeats.

    @Test
    void clientThatMissesHeartbeatsIsClosed() {
        WireClient client = connect(login(true));

        loop.advance(protocol.heartbeatTimeout.minus(SECOND));
        assertThat(entry(client)).isPresent();

        loop.advance(protocol.heartbeatTimeout.dividedBy(6).plus(SECOND.multipliedBy(2)));
        assertThat(state(client)).isIn("closing", "unlisted");
        awaitClosed(client);
    }

    @Test
    void heartbeatsKeepAnIdleConnectionOpen() {
        WireClient client = connect(login(true));

        for (int interval = 0; interval < 20; interval++) {
            int before = client.heartbeats;
            client.writeHeartbeat();
            send(client);
            loop.advance(Duration.ofSeconds(WireClient.HEARTBEAT_SECONDS));
            assertThat(client.heartbeats).isGreaterThan(before);
        }
        assertThat(state(client)).isEqualTo("running");
    }

    // Deliveries.

    @Test
    void unackedMessageIsRedeliveredAfterADisconnect() {
        Login consumerLogin = login(false);
        WireClient first = subscribe(connect(consumerLogin));
        publish(connect(), "unacked");
        awaitDelivery(first, "unacked");

        first.socket.closeClientEnd();
        awaitClosed(first);

        awaitDelivery(subscribe(connect(consumerLogin)), "unacked");
    }

    @Test
    void stalledReaderIsClosedAndReleasesItsMemoryOnceOthersNeedIt() {
        WireClient reader = stallWithinALargeDelivery();
        loop.advance(protocol.stallTimeout.multipliedBy(3));
        assertThat(reader.socket.isOpen()).as("open while there is room").isTrue();

        long othersBytes = deliveryPool().limitBytes();
        deliveryPool().add(othersBytes);
        loop.advance(SECOND);
        deliveryPool().release(othersBytes);

        assertThat(reader.socket.isOpen()).isFalse();
        await("the delivery's memory", () -> deliveryPool().usedBytes() == 0);
    }

    @Test
    void readerThatResumesInTimeStaysConnectedWhileMemoryIsShort() {
        WireClient reader = stallWithinALargeDelivery();
        long othersBytes = deliveryPool().limitBytes();
        deliveryPool().add(othersBytes);

        loop.advance(protocol.stallTimeout.minus(SECOND.multipliedBy(2)));
        reader.socket.setClientReads(true);
        awaitDelivery(reader, LARGE_BODY);
        loop.advance(protocol.stallTimeout);
        deliveryPool().release(othersBytes);

        assertThat(state(reader)).isEqualTo("running");
        assertThat(deliveryPool().usedBytes()).isZero();
    }

    @Test
    void largeDeliveryWaitsWhileItsPoolIsFull() {
        WireClient consumer = subscribe(connect());
        WireClient publisher = connect();
        long othersBytes = deliveryPool().limitBytes();
        deliveryPool().add(othersBytes);

        publish(publisher, LARGE_BODY);
        // A second round trip gives the queue time to offer the first message.
        publish(publisher, LARGE_BODY);
        assertThat(consumer.deliveries).isEmpty();

        deliveryPool().release(othersBytes);
        awaitDelivery(consumer, LARGE_BODY);
    }

    // The resource alarm.

    @Test
    void alarmBlocksOnlyPublishersAndOnlyUntilItClears() {
        WireClient publisher = connect();
        publish(publisher, "before");
        block(publisher, "during");

        WireClient consumer = subscribe(connect());
        assertThat(state(consumer)).isEqualTo("running");
        assertThat(publisher.confirms).isOne();

        alarm.set(false);
        await("the confirm", () -> publisher.confirms == 2);
        awaitDelivery(consumer, "during");
        assertThat(state(publisher)).isEqualTo("running");
    }

    @Test
    void blockedPublisherIsNotRead() {
        WireClient publisher = connect();
        block(publisher, "first");
        long bytesIn = entry(publisher).orElseThrow().info().bytesIn();

        for (int i = 0; i < 10; i++) {
            publisher.writePublish(destination, "more");
            send(publisher);
        }
        assertThat(entry(publisher).orElseThrow().info().bytesIn()).isEqualTo(bytesIn);

        alarm.set(false);
        await("all confirms", () -> publisher.confirms == 11);
    }

    /// The node does not read a blocked socket, so it cannot see the client's heartbeats.
    @Test
    void blockedPublisherDoesNotTimeOut() {
        WireClient publisher = connect(login(true));
        block(publisher, "during");

        Duration interval = Duration.ofSeconds(WireClient.HEARTBEAT_SECONDS);
        for (long i = 0; i < LONGER_THAN_ANY_TIMEOUT.dividedBy(interval); i++) {
            publisher.writeHeartbeat();
            send(publisher);
            loop.advance(interval);
        }

        alarm.set(false);
        await("the confirm", () -> publisher.confirms == 1);
    }

    @Test
    void blockedPublisherThatDisconnectsIsReleased() {
        WireClient publisher = connect();
        block(publisher, "during");

        publisher.socket.closeClientEnd();
        loop.advance(Duration.ofSeconds(4));
        if (protocol == QueueProtocol.MQTT) {
            // It has no packet with which the node could probe the socket.
            alarm.set(false);
            awaitClosed(publisher);
        }

        assertThat(publisher.socket.isOpen()).isFalse();
    }

    @Test
    void closeBehindABlockedPublishCompletesWhenTheAlarmClears() {
        WireClient consumer = subscribe(connect());
        WireClient publisher = connect();
        alarm.set(true);
        publisher.writePublish(destination, "last");
        publisher.writeClose();
        send(publisher);
        assertThat(publisher.socket.isOpen()).isTrue();

        alarm.set(false);

        awaitClosed(publisher);
        awaitDelivery(consumer, "last");
    }

    // The connection list.

    @Test
    void connectionIsListedWithItsTraffic() {
        WireClient client = subscribe(connect());

        ClientConnection entry = entry(client).orElseThrow();
        ConnectionInfo info = entry.info();
        assertThat(info.user()).isEqualTo(ADMIN);
        assertThat(info.vhost()).isEqualTo("/");
        assertThat(info.protocol()).isEqualTo(protocol.listedAs);
        assertThat(info.authMechanism()).isEqualTo("PLAIN");
        assertThat(info.state()).isEqualTo("running");
        assertThat(info.bytesOut()).isPositive();
        assertThat(entry.channels()).hasSize(1);

        client.writeHeartbeat();
        int heartbeatBytes = client.out().readableBytes();
        send(client);
        assertThat(entry.info().bytesIn()).isEqualTo(info.bytesIn() + heartbeatBytes);
    }

    @Test
    void operatorClosesAConnectionWithAReason() {
        WireClient client = connect();
        WireClient other = connect();

        entry(client).orElseThrow().close("planned maintenance");

        awaitClosed(client);
        assertThat(client.error).contains("planned maintenance");
        assertThat(state(other)).isEqualTo("running");
    }

    @Test
    void deletedUserIsDisconnected() {
        String user = newName();
        node.addUser(user);
        WireClient client = connect(new Login(user, PortlessNode.PASSWORD, newName(), false));
        WireClient other = connect();

        PortlessNode.await(done -> node.access().removeUser(user, done::accept));

        awaitClosed(client);
        assertThat(client.error).contains("user '%s' is deleted".formatted(user));
        assertThat(state(other)).isEqualTo("running");
    }

    @Test
    void clientOfARemovedNetworkRuleIsDisconnected() {
        NetworkRule rule = new NetworkRule(protocol.port, "127.0.0.0/8", Role.OPERATOR, "default");
        PortlessNode.await(done -> node.access().putNetworkRules(List.of(rule), done::accept));
        WireClient client = connect(new Login("guest", "guest", newName(), false));

        PortlessNode.await(
                done ->
                        node.access()
                                .removeNetworkRules(
                                        List.of(protocol.port), List.of(), done::accept));

        awaitClosed(client);
        assertThat(client.error).contains("closed for this network");
    }

    // Closing.

    @Test
    void oversizedFrameIsRejectedBeforeItHasArrived() {
        WireClient client = connect();

        client.writeOversizedFrame();
        send(client);

        await("the error", () -> client.error != null);
        awaitClosed(client);
    }

    @Test
    void orderlyCloseKeepsThePublishBeforeIt() {
        WireClient consumer = subscribe(connect());
        WireClient publisher = connect();

        publisher.writePublish(destination, "last");
        publisher.writeClose();
        send(publisher);

        awaitClosed(publisher);
        assertThat(publisher.error).isNull();
        awaitDelivery(consumer, "last");
    }

    @Test
    void closeIsForcedIfTheClientDoesNotRead() {
        WireClient reader = stallWithinALargeDelivery();

        entry(reader).orElseThrow().close("stalled");
        await("the release", () -> entry(reader).isEmpty());
        loop.advance(Duration.ofSeconds(15));

        assertThat(reader.socket.isOpen()).isFalse();
    }

    @Test
    void shutdownNotifiesClientsAndClosesAllSockets() {
        WireClient client = subscribe(connect());
        WireClient silent = accept();

        client.server.onShutdown();
        silent.server.onShutdown();

        awaitClosed(client);
        awaitClosed(silent);
        assertThat(client.error).containsPattern("shutdown|shutting down");
    }

    // Steps.

    private static String newName() {
        return "name" + NUMBERS.incrementAndGet();
    }

    private static Login login(boolean heartbeats) {
        return new Login(ADMIN, PortlessNode.PASSWORD, newName(), heartbeats);
    }

    /// Each client has its own address, so that failed logins throttle no other.
    private WireClient accept() {
        int number = NUMBERS.incrementAndGet();
        String host = "127.1.%d.%d".formatted(number >> 8, number & 0xff);
        WireClient client = protocol.newClient.get();
        client.socket = new MemorySocket(new InetSocketAddress(host, number), client::onBytes);
        client.server = client.newConnection(listener, node.services());
        loop.register(client.socket);
        server.serve(client.socket, client.server);
        clients.add(client);
        return client;
    }

    private WireClient startLogin(Login login) {
        WireClient client = accept();
        client.writeLogin(login);
        send(client);
        return client;
    }

    private WireClient connect() {
        return connect(login(false));
    }

    private WireClient connect(Login login) {
        WireClient client = startLogin(login);
        awaitResponse(client, "the login", () -> client.loggedIn);
        return client;
    }

    private WireClient subscribe(WireClient client) {
        client.writeSubscribe(destination);
        send(client);
        awaitResponse(client, "the subscription", () -> client.subscribed);
        return client;
    }

    private void publish(WireClient client, String body) {
        int before = client.confirms;
        client.writePublish(destination, body);
        send(client);
        awaitResponse(client, "the confirm", () -> client.confirms > before);
    }

    /// Raises the alarm, and has the client try to publish.
    private void block(WireClient client, String body) {
        alarm.set(true);
        loop.runTasks();
        client.writePublish(destination, body);
        send(client);
        await("a blocked publisher", () -> client.lacksCredit() || state(client).equals("blocked"));
    }

    private WireClient stallWithinALargeDelivery() {
        WireClient reader = subscribe(connect());
        reader.socket.setClientReads(false);
        publish(connect(), LARGE_BODY);
        await("unread output", () -> !reader.socket.isWritable());
        assertThat(deliveryPool().usedBytes()).isPositive();
        return reader;
    }

    private MemoryPool deliveryPool() {
        return protocol == QueueProtocol.MQTT
                ? memory.pool(PoolKind.MQTT_DELIVERIES)
                : memory.pool(PoolKind.QUEUE_DELIVERIES).partOf(protocol.port.externalName());
    }

    private void send(WireClient client) {
        client.flush();
        loop.runTasks();
    }

    private static Optional<ClientConnection> entry(WireClient client) {
        int port = ((InetSocketAddress) client.socket.remoteAddress()).getPort();
        return node.messaging().clients().connections().stream()
                .filter(connection -> connection.info().peerPort() == port)
                .findAny();
    }

    private static String state(WireClient client) {
        return entry(client).map(connection -> connection.info().state()).orElse("unlisted");
    }

    private void awaitDelivery(WireClient client, String body) {
        awaitResponse(
                client,
                "the delivery",
                () -> client.deliveries.stream().anyMatch(frame -> frame.contains(body)));
    }

    private void awaitResponse(WireClient client, String description, BooleanSupplier arrived) {
        await(description, () -> arrived.getAsBoolean() || client.error != null);
        assertThat(client.error).as("error instead of " + description).isNull();
    }

    /// A protocol may give the client up to a second to read an error.
    private void awaitClosed(WireClient client) {
        loop.await("the close", SECOND, () -> !client.socket.isOpen() && entry(client).isEmpty());
    }

    private void await(String description, BooleanSupplier condition) {
        loop.await(description, SHORT_DELAY, condition);
    }
}
