package io.mainstay.head.http.rocketmq;

import io.mainstay.head.http.router.PayloadText;
import io.mainstay.rocketmq.admin.MessagePreview;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.HeldRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;

/// A RocketMQ message.
///
/// @param id the last 16 digits of its offset message id
/// @param messageId the id that the producer chose, which its retries and dead letters keep
/// @param body the first 4 KiB
/// @param encoding `text` or `base64`
/// @param bytes the size of the whole body
/// @param state `stored`, `delayed`, `half`, `unresolved` or `committed`
/// @param dueMs the Unix time of a pending message's delivery or next check
/// @param checks how often producers were asked about a half message
record RocketMqMessageJson(
        String id,
        String messageId,
        String topic,
        int queue,
        long offset,
        long storedMs,
        String bornHost,
        int retries,
        Map<String, String> properties,
        String body,
        String encoding,
        int bytes,
        String state,
        @Nullable Long dueMs,
        @Nullable Integer checks) {

    static RocketMqMessageJson of(MessagePreview preview) {
        StoredMessage stored = preview.stored();
        Message message = stored.message();
        HeldRecord held = preview.held();
        String text =
                PayloadText.decodeUtf8(
                        ByteBuffer.wrap(message.body()),
                        message.body().length < preview.bodyBytes());
        return new RocketMqMessageJson(
                HexFormat.of().withUpperCase().toHexDigits(stored.id()),
                message.uniqueKey(),
                stored.topic(),
                stored.queue(),
                stored.offset(),
                stored.storedMs(),
                message.bornHost(),
                message.retries(),
                message.properties(),
                text == null ? PayloadText.base64(ByteBuffer.wrap(message.body())) : text,
                text == null ? "base64" : "text",
                preview.bodyBytes(),
                held == null ? "stored" : held.state().name().toLowerCase(Locale.ROOT),
                held == null ? null : held.dueMs(),
                held == null ? null : held.checks());
    }
}
