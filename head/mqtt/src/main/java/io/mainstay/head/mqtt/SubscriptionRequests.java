package io.mainstay.head.mqtt;

import static io.mainstay.head.mqtt.MqttProtocolException.require;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.mqtt.MqttSession;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/// Handles SUBSCRIBE and UNSUBSCRIBE, one filter after the other.
record SubscriptionRequests(
        MqttConnection connection, MqttSession session, MqttPacketWriter writer) {
    private static final short NO_SUBSCRIPTION_EXISTED = 0x11;

    void onSubscribe(MqttSubscribeMessage packet) throws MqttProtocolException {
        long identifier =
                PacketProperties.of(
                                packet.idAndPropertiesVariableHeader().properties(),
                                MqttProperties.SUBSCRIPTION_IDENTIFIER)
                        .number(MqttProperties.SUBSCRIPTION_IDENTIFIER, -1);
        require(identifier != 0, "The subscription identifier must not be 0");
        List<MqttSession.Subscription> requested = new ArrayList<>();
        for (MqttTopicSubscription each : packet.payload().topicSubscriptions()) {
            requested.add(parse(each, (int) Math.max(0, identifier)));
        }
        require(!requested.isEmpty(), "SUBSCRIBE has no topic filter");
        List<Integer> codes = new ArrayList<>();
        List<ClientException> errors = new ArrayList<>();
        connection.await(
                inOrder(
                        requested,
                        each ->
                                session.subscribe(each)
                                        .thenApply(_ -> each.qos())
                                        .exceptionally(
                                                failure ->
                                                        codeOf(
                                                                each,
                                                                ClientException.of(failure),
                                                                errors))
                                        .thenAccept(codes::add)),
                _ -> {
                    writer.sendSubAck(
                            packet.variableHeader().messageId(),
                            codes,
                            errors.isEmpty() ? null : errors.getFirst());
                    session.resumeDeliveries();
                });
    }

    private MqttSession.Subscription parse(MqttTopicSubscription requested, int identifier)
            throws MqttProtocolException {
        MqttSubscriptionOption option = requested.option();
        require(
                connection.isVersion5()
                        || option.equals(MqttSubscriptionOption.onlyFromQos(option.qos())),
                "Subscription options require MQTT 5");
        boolean isShared = requested.topicFilter().startsWith("$share/");
        require(!(option.isNoLocal() && isShared), "A shared subscription must not have No Local");
        return new MqttSession.Subscription(
                requested.topicFilter(),
                option.qos().value(),
                option.isNoLocal() || (connection.isBridge() && !isShared),
                option.isRetainAsPublished() || connection.isBridge(),
                switch (option.retainHandling()) {
                    case SEND_AT_SUBSCRIBE -> MqttSession.RetainHandling.ALWAYS;
                    case SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS -> MqttSession.RetainHandling.IF_NEW;
                    case DONT_SEND_AT_SUBSCRIBE -> MqttSession.RetainHandling.NEVER;
                },
                identifier);
    }

    private int codeOf(
            MqttSession.Subscription requested,
            ClientException error,
            List<ClientException> errors) {
        if (!MqttPacketWriter.isRefusal(error)) {
            throw new CompletionException(error);
        }
        if (errors.isEmpty()) {
            errors.add(error);
            connection.traffic().onError();
        }
        ReasonCode code =
                requested.hasValidFilter() ? ReasonCode.of(error) : ReasonCode.INVALID_FILTER;
        return Byte.toUnsignedInt((connection.isVersion5() ? code : ReasonCode.UNSPECIFIED).value);
    }

    void onUnsubscribe(MqttUnsubscribeMessage packet) throws MqttProtocolException {
        var _ = PacketProperties.of(packet.idAndPropertiesVariableHeader().properties());
        require(!packet.payload().topics().isEmpty(), "UNSUBSCRIBE has no topic filter");
        List<Short> codes = new ArrayList<>();
        connection.await(
                inOrder(
                        packet.payload().topics(),
                        filter ->
                                session.unsubscribe(filter)
                                        .thenAccept(
                                                existed ->
                                                        codes.add(
                                                                existed
                                                                        ? 0
                                                                        : NO_SUBSCRIPTION_EXISTED))),
                _ -> writer.sendUnsubAck(packet.variableHeader().messageId(), codes));
    }

    private static <T> CompletableFuture<Void> inOrder(
            List<T> items, Function<T, CompletableFuture<Void>> step) {
        CompletableFuture<Void> chain = completedFuture(null);
        for (T item : items) {
            chain = chain.thenCompose(_ -> step.apply(item));
        }
        return chain;
    }
}
