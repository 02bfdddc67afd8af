package io.mainstay.topics.service;

import static io.mainstay.topics.service.SimulatedBroker.MS;

import io.mainstay.common.NamespaceName;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// The simulated nodes as clients see them: each request goes to any node, and may time out.
final class SimulatedCluster {

    static final String TOPIC = "orders";
    static final int PARTITIONS = 2;
    static final long REQUEST_TIMEOUT = 400 * MS;

    /// The latest incarnation of each node.
    final TreeMap<Integer, SimulatedBroker> brokers = new TreeMap<>();

    private final SimHost clock;
    boolean healed;

    /// @param clock any incarnation of any node; supplies time and randomness for the clients
    SimulatedCluster(SimHost clock) {
        this.clock = clock;
    }

    RandomGenerator random() {
        return clock.random();
    }

    void later(long nanos, Runnable step) {
        clock.scheduleExternal(nanos, step);
    }

    /// Sends a request to a random node, and runs `then` as an event of its own.
    ///
    /// @param then gets `null` after a failure or a timeout
    <T> void send(
            Function<SimulatedBroker, CompletableFuture<T>> request, Consumer<@Nullable T> then) {
        SimulatedBroker broker = brokers.get(1 + random().nextInt(brokers.size()));
        CompletableFuture<Optional<T>> response = new CompletableFuture<>();
        if (broker.host.isAlive() && topic(broker) != null) {
            broker.host.schedule(
                    0,
                    () ->
                            request.apply(broker)
                                    .handle(
                                            (value, failure) ->
                                                    response.complete(Optional.ofNullable(value))));
            later(REQUEST_TIMEOUT, () -> response.complete(Optional.empty()));
        } else {
            response.complete(Optional.empty());
        }
        var unused =
                response.thenAccept(
                        value ->
                                later(
                                        random().nextLong(MS, 4 * MS),
                                        () -> then.accept(value.orElse(null))));
    }

    /// Sends a request to the group coordinator of a random node.
    <T extends ApiMessage> void send(
            AbstractRequest request, Class<T> type, Consumer<@Nullable T> then) {
        RequestContext context =
                new RequestContext(
                        new RequestHeader(request.apiKey(), request.version(), "simulated", 0),
                        "simulated",
                        InetAddress.getLoopbackAddress(),
                        KafkaPrincipal.ANONYMOUS,
                        new ListenerName("SIMULATED"),
                        SecurityProtocol.PLAINTEXT,
                        ClientInformation.EMPTY,
                        false);
        send(
                broker ->
                        broker.groups
                                .in(NamespaceName.DEFAULT)
                                .handle(context, request, request.version())
                                .thenApply(type::cast),
                then);
    }

    /// Fetches a group's offset in partition 0; `then` gets `null` for an error.
    void fetchOffset(String group, Consumer<@Nullable Long> then) {
        var topic =
                new OffsetFetchRequestData.OffsetFetchRequestTopics()
                        .setName(TOPIC)
                        .setPartitionIndexes(List.of(0));
        var data =
                new OffsetFetchRequestData()
                        .setRequireStable(random().nextBoolean())
                        .setGroups(
                                List.of(
                                        new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                                .setGroupId(group)
                                                .setTopics(
                                                        random().nextBoolean()
                                                                ? List.of(topic)
                                                                : null)));
        send(
                OffsetFetchRequest.Builder.forTopicNames(data, false).build((short) 9),
                OffsetFetchResponseData.class,
                response -> then.accept(response == null ? null : offset(response)));
    }

    private static @Nullable Long offset(OffsetFetchResponseData response) {
        var group = response.groups().getFirst();
        if (group.errorCode() != 0) {
            return null;
        }
        if (group.topics().isEmpty()) {
            return -1L;
        }
        var partition = group.topics().getFirst().partitions().getFirst();
        return partition.errorCode() == 0 ? partition.committedOffset() : null;
    }

    static @Nullable TopicView topic(SimulatedBroker broker) {
        return broker.topics.view().topic(TOPIC);
    }
}
