package io.mainstay.head.stomp;

import io.mainstay.common.Check;
import io.mainstay.head.messaging.MessagingSocket;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.client.ClientDetails;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientTransaction;
import io.mainstay.messaging.message.FieldTable;
import io.netty.channel.ChannelPipeline;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A STOMP connection: logs the client in, dispatches its frames, and keeps its transactions. Every error closes it, as the specification requires.
final class StompConnection extends MessagingSocket {
    static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

    private static final Pattern HEARTBEAT = Pattern.compile(" *(\\d{1,9}) *, *(\\d{1,9}) *");
    private static final long MIN_HEARTBEAT_MS = 1000;
    private static final int MISSED_HEARTBEATS = 3;

    final StompSharedState head;
    final StompReceiptQueue receipts = new StompReceiptQueue(this);
    final TopicBacklog backlog = new TopicBacklog(this);

    /// `null` in the RabbitMQ dialect.
    final @Nullable ActiveMqAckHandler activeMqAcks;

    private final boolean webSocket;
    private final StompFrameDecoder decoder;
    private final Map<String, ClientTransaction> transactions = new HashMap<>();
    private StompVersion version = StompVersion.V1_0;
    private @Nullable StompSubscribeHandler subscriptions;
    private long sendCount;

    /// The `receipt` header of the frame that an error belongs to.
    private @Nullable String currentReceipt;

    StompConnection(StompSharedState head, boolean webSocket) {
        super(head.listener());
        this.head = head;
        this.activeMqAcks = head.isActiveMq() ? new ActiveMqAckHandler(this) : null;
        this.webSocket = webSocket;
        this.decoder = new StompFrameDecoder(head.listener().messageMaxBytes());
    }

    StompVersion version() {
        return version;
    }

    StompSubscribeHandler subscriptions() {
        return Check.present(subscriptions, "the client has not logged in");
    }

    @Override
    protected void addCodecs(ChannelPipeline pipeline) {
        pipeline.addLast(decoder);
    }

    @Override
    public long incompleteInputBytes() {
        return decoder.bufferedBytes();
    }

    @Override
    protected boolean isPublish(Object frame) {
        return ((StompFrame) frame).command().equals("SEND");
    }

    @Override
    protected void onFrame(Object received) throws ClientException {
        StompFrame frame = (StompFrame) received;
        if (!isAuthenticated()) {
            connect(frame);
            return;
        }
        String receipt = frame.id("receipt");
        currentReceipt = receipt;
        switch (frame.command()) {
            case "SEND" -> onSend(frame);
            case "DISCONNECT" -> close(receipts.add(receipt));
            default -> await(handle(frame), _ -> onHandled());
        }
    }

    static CompletableFuture<?> allOf(List<CompletableFuture<?>> futures) {
        return futures.size() == 1
                ? futures.getFirst()
                : CompletableFuture.allOf(futures.toArray(new CompletableFuture<?>[0]));
    }

    List<StompDestination> destinationsOf(StompFrame frame) throws ClientException {
        String text = frame.requireId("destination");
        return head.isActiveMq()
                ? ActiveMqDestinations.parse(text, !isPublish(frame))
                : List.of(StompDestination.parse(text));
    }

    private void onSend(StompFrame frame) throws ClientException {
        ClientTransaction transaction = transactionOf(frame);
        List<StompDestination> destinations = destinationsOf(frame);
        if (head.isActiveMq()) {
            sendCount++;
            ActiveMqHeaders.prepareSend(frame, "ID:" + client().id() + ":" + sendCount);
        }
        if (transaction == null && destinations.size() > 1) {
            // All destinations get the message, or none does.
            ClientTransaction implicit = client().begin();
            publish(
                    frame,
                    destinations,
                    implicit,
                    () -> await(implicit.commit(), _ -> onHandled()));
        } else {
            publish(frame, destinations, transaction, this::onHandled);
        }
    }

    /// Publishes to one destination after the other, so that they share a temporary reply queue.
    private void publish(
            StompFrame frame,
            List<StompDestination> destinations,
            @Nullable ClientTransaction transaction,
            Runnable then)
            throws ClientException {
        StompSendHandler handler =
                new StompSendHandler(this, frame, destinations.getFirst(), transaction);
        await(
                handler.prepare(),
                _ -> {
                    handler.publish();
                    if (destinations.size() == 1) {
                        then.run();
                    } else {
                        publish(
                                frame,
                                destinations.subList(1, destinations.size()),
                                transaction,
                                then);
                    }
                });
    }

    private CompletableFuture<?> handle(StompFrame frame) throws ClientException {
        switch (frame.command()) {
            case "SUBSCRIBE" -> {
                return subscriptions().subscribe(frame);
            }
            case "UNSUBSCRIBE" -> {
                return subscriptions().unsubscribe(frame);
            }
            case "COMMIT" -> {
                ClientTransaction transaction = endTransaction(frame);
                if (activeMqAcks != null) {
                    activeMqAcks.onCommit(transaction);
                }
                return transaction.commit();
            }
            case "ACK", "NACK" -> {
                if (activeMqAcks != null) {
                    return activeMqAcks.handle(frame, transactionOf(frame));
                }
                subscriptions().settle(frame, settlementOf(frame), transactionOf(frame));
            }
            case "BEGIN" -> begin(frame.requireId("transaction"));
            case "ABORT" -> {
                ClientTransaction transaction = endTransaction(frame);
                transaction.rollback();
                if (activeMqAcks != null) {
                    activeMqAcks.onAborted(transaction);
                }
            }
            default -> throw StompErrors.invalid("the client is already connected");
        }
        return DONE;
    }

    private static Settlement settlementOf(StompFrame frame) throws ClientException {
        if (frame.command().equals("ACK")) {
            return Settlement.ACK;
        }
        return frame.flag("requeue", true) ? Settlement.REQUEUE : Settlement.REJECT;
    }

    private void onHandled() {
        if (currentReceipt != null) {
            receipts.add(currentReceipt).run();
            currentReceipt = null;
        }
        if (receipts.isFull()) {
            await(client().whenIdle(), _ -> {});
        }
    }

    private void connect(StompFrame frame) throws ClientException {
        if (!frame.command().equals("CONNECT") && !frame.command().equals("STOMP")) {
            throw new ClientException(
                    ClientErrors.Kind.LOGIN_REFUSED, "the first frame must be CONNECT");
        }
        version = StompVersion.negotiate(frame.headers().getOrDefault("accept-version", "1.0"));
        decoder.setVersion(version);
        if (version == StompVersion.V1_0) {
            frame.headers().replaceAll((_, value) -> value.stripLeading());
        }
        Matcher heartbeat = HEARTBEAT.matcher(frame.headers().getOrDefault("heart-beat", "0,0"));
        if (!heartbeat.matches()) {
            throw frame.invalidHeader(
                    "heart-beat", "two numbers of milliseconds, such as 10000,10000");
        }
        long receiveMs = heartbeatMs(heartbeat.group(1));
        long sendMs = heartbeatMs(heartbeat.group(2));
        String clientId = frame.id("client-id");
        String vhost = head.vhostOf(frame.id("host"));
        ClientDetails details =
                new ClientDetails(
                        (webSocket ? "Web STOMP " : "STOMP ") + version.text,
                        clientId == null ? "" : clientId,
                        (int) (receiveMs / 1000),
                        FieldTable.EMPTY);
        await(
                login(frame.id("login"), frame.header("passcode"))
                        .thenCompose(user -> open(user, vhost, details)),
                client -> {
                    subscriptions = new StompSubscribeHandler(this, clientId);
                    // No version escapes the headers of this frame.
                    send(
                            new StompFrameBuilder("CONNECTED", StompVersion.V1_0)
                                    .header("version", version.text)
                                    .header("heart-beat", sendMs + "," + receiveMs)
                                    .header("session", client.id())
                                    .header("server", head.server()));
                    startHeartbeats(sendMs, MISSED_HEARTBEATS * receiveMs);
                });
    }

    private static long heartbeatMs(String requested) {
        long ms = Long.parseLong(requested);
        return ms == 0 ? 0 : Math.max(ms, MIN_HEARTBEAT_MS);
    }

    private void begin(String id) throws ClientException {
        if (transactions.containsKey(id)) {
            throw StompErrors.invalid("transaction '%s' already exists".formatted(id));
        }
        transactions.put(id, client().begin());
    }

    private @Nullable ClientTransaction transactionOf(StompFrame frame) throws ClientException {
        return frame.has("transaction") ? requireTransaction(frame) : null;
    }

    private ClientTransaction requireTransaction(StompFrame frame) throws ClientException {
        String id = frame.requireId("transaction");
        ClientTransaction transaction = transactions.get(id);
        if (transaction == null) {
            throw StompErrors.invalid("no transaction '%s'".formatted(id));
        }
        return transaction;
    }

    private ClientTransaction endTransaction(StompFrame frame) throws ClientException {
        ClientTransaction transaction = requireTransaction(frame);
        transactions.remove(frame.requireId("transaction"));
        return transaction;
    }

    void send(StompFrameBuilder frame) {
        write(frame.encode(channel().alloc()));
    }

    @Override
    protected void sendHeartbeat() {
        write(channel().alloc().buffer(1).writeByte('\n'));
    }

    @Override
    protected void beforeFlush() {
        backlog.drain();
    }

    /// Makes queue consumers wait for the topic messages, which cannot wait long.
    @Override
    protected boolean hasBufferedOutput() {
        return !backlog.isEmpty();
    }

    @Override
    protected void checkPermissions() throws ClientException {
        subscriptions().checkPermissions();
    }

    /// Fails the connection for a reason other than the current frame.
    void fail(ClientException error, @Nullable String receipt) {
        currentReceipt = receipt;
        fail(error);
    }

    @Override
    protected void onError(ClientException error) {
        backlog.clear();
        send(StompErrors.toFrame(error, version).header("receipt-id", currentReceipt));
    }

    @Override
    protected void onClosing() {
        backlog.clear();
        subscriptions().close();
    }
}
