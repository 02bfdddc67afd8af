package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.RequestClient;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Fetches messages from a queue and returns them as JSON. An instance serves one request on one
/// event loop.
final class GetMessagesCall implements RequestClient.FetchListener {

    /// Determines how the fetched messages are settled.
    enum AckMode {
        ACK_REQUEUE_TRUE(Settlement.REQUEUE),
        ACK_REQUEUE_FALSE(Settlement.ACK),
        REJECT_REQUEUE_TRUE(Settlement.REQUEUE),
        REJECT_REQUEUE_FALSE(Settlement.REJECT);

        private final Settlement settlement;

        AckMode(Settlement settlement) {
            this.settlement = settlement;
        }
    }

    /// @param count the maximum number of messages
    /// @param base64 whether text bodies are also returned as base64
    /// @param truncate the maximum number of bytes returned per body, or -1 for all
    record Options(int count, AckMode mode, boolean base64, int truncate) {}

    /// Limit on the total body size of one response. Once it is reached, fewer messages than
    /// requested are returned.
    private static final long MAX_RESPONSE_BYTES = 32L << 20;

    private final RabbitRequest request;
    private final Options options;
    private final List<Map<String, @Nullable Object>> messages = new ArrayList<>();
    private long responseBytes;

    private GetMessagesCall(RabbitRequest request, Options options) {
        this.request = request;
        this.options = options;
    }

    static void start(RabbitRequest request, QueueView queue, Options options) {
        RabbitQueueCalls.client(request)
                .fetch(queue, options.mode().settlement, new GetMessagesCall(request, options));
    }

    @Override
    public boolean wantsMore() {
        return messages.size() < options.count() && responseBytes < MAX_RESPONSE_BYTES;
    }

    @Override
    public void onFetched(GetOutcome.Fetched message) {
        addMessage(message.delivery(), message.readyRemaining());
    }

    @Override
    public void onFailed(GetOutcome.Failed failure) {
        request.<GetOutcome.Failed>guarded(
                        failed -> {
                            throw RabbitErrorMapper.toException(failed.reason(), failed.message());
                        })
                .accept(failure);
    }

    private void addMessage(Delivery delivery, long readyLeft) {
        StoredMessage message = delivery.message();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("payload_bytes", message.bodyBytes());
        fields.put("redelivered", delivery.redelivered());
        fields.put("exchange", message.exchange());
        fields.put("routing_key", message.routingKey());
        fields.put("message_count", readyLeft);
        fields.put("properties", MessagePropertiesJson.toJson(message.decodeProperties()));
        ByteBuffer body = message.body();
        if (options.truncate() >= 0 && body.remaining() > options.truncate()) {
            body.limit(body.position() + options.truncate());
        }
        responseBytes += body.remaining();
        String text = options.base64() ? null : decodeUtf8(body.duplicate());
        fields.put("payload", text == null ? base64(body) : text);
        fields.put("payload_encoding", text == null ? "base64" : "string");
        messages.add(fields);
    }

    private static @Nullable String decodeUtf8(ByteBuffer body) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(body).toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    private static String base64(ByteBuffer body) {
        byte[] bytes = new byte[body.remaining()];
        body.get(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    @Override
    public void onCompleted() {
        request.respond(200, messages);
    }
}
