package io.mainstay.head.amqp10.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.head.amqp10.wire.TransferPayload;
import io.mainstay.head.amqp10.wire.ValueWriter;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.DeathHeaders;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.StoredMessage;

import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;

/// Encodes one stored message for a consumer.
///
/// A field of the [Envelope] is used only if importing it gives the stored value. The server, or a client of another protocol that forwards the message, may have changed that value. This also keeps a forged envelope from claiming another user's id.
public final class MessageExporter {

    private static final Pattern UUID_ID =
            Pattern.compile(
                    MessageImporter.UUID_PREFIX + "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private static final Pattern TTL = Pattern.compile("[0-9]{1,10}");

    private final StoredMessage message;
    private final MessageProperties stored;
    private final boolean forJms;
    private final @Nullable Envelope envelope;
    private final MessageSections published;
    private final ValueWriter out = new ValueWriter();

    /// The entries to add to those of the envelope, or to replace them with.
    private final Map<String, @Nullable Object> addedAnnotations = new LinkedHashMap<>();

    private final Map<String, @Nullable Object> addedProperties = new LinkedHashMap<>();

    private boolean propertiesChanged;

    private MessageExporter(StoredMessage message, boolean forJms) {
        this.message = message;
        this.stored = message.decodeProperties();
        this.forJms = forJms;
        this.envelope = Envelope.of(stored);
        this.published = envelope == null ? new MessageSections() : envelope.sections();
    }

    /// @param forJms whether addresses are JMS names instead of RabbitMQ's paths
    public static TransferPayload encode(Delivery delivery, QueueView.Type from, boolean forJms) {
        return new MessageExporter(delivery.message(), forJms).encode(delivery, from);
    }

    /// Returns the fields that a consumer would receive.
    static MessageFields fieldsOf(StoredMessage message, boolean forJms) {
        MessageExporter exporter = new MessageExporter(message, forJms);
        exporter.exportSections();
        Map<Object, @Nullable Object> application = new HashMap<>();
        exporter.published
                .applicationProperties
                .entries()
                .forEach((name, entry) -> application.put(name, entry.value()));
        application.putAll(exporter.addedProperties);
        return new MessageFields(
                exporter.stored.has(Property.PRIORITY)
                        ? exporter.stored.priority()
                        : Header.DEFAULT_PRIORITY,
                exporter.published.properties,
                application);
    }

    /// Returns the body sections.
    private List<ByteBuffer> exportSections() {
        stored.headers().values().forEach(this::exportHeader);
        List<ByteBuffer> body = exportBody();
        exportProperties();
        exportAddresses();
        return body;
    }

    private TransferPayload encode(Delivery delivery, QueueView.Type from) {
        List<ByteBuffer> body = exportSections();
        addedAnnotations.put(MessageImporter.EXCHANGE, message.exchange());
        addedAnnotations.put(MessageImporter.ROUTING_KEY, message.routingKey());
        if (stored.has(Property.APP_ID)) {
            addedAnnotations.put(MessageImporter.APP_ID, stored.appId());
        }
        if (from == QueueView.Type.QUORUM && delivery.returns() > 0) {
            addedAnnotations.put("x-delivery-count", (long) delivery.returns());
        }
        if (from == QueueView.Type.STREAM) {
            addedAnnotations.put("x-stream-offset", delivery.sequence());
        }

        out.write(header(delivery));
        writeMap(true);
        if (propertiesChanged) {
            out.write(published.properties);
        } else {
            out.append(published.propertiesBytes);
        }
        writeMap(false);
        TransferPayload payload = new TransferPayload().add(out.bytes());
        body.forEach(payload::add);
        return payload.add(published.footerBytes);
    }

    private Header header(Delivery delivery) {
        Header header =
                new Header()
                        .setDurable(stored.persistent())
                        .setFirstAcquirer(!delivery.redelivered());
        if (stored.has(Property.PRIORITY)) {
            header.setPriority((byte) stored.priority());
        }
        if (stored.expiration() instanceof String ttl && TTL.matcher(ttl).matches()) {
            header.setTimeToLive(Math.min(Long.parseLong(ttl), ComposedMessage.MAX_TTL_MS));
        }
        // A JMS client derives the redelivered flag from the count, and dead-letters by it.
        long count = forJms ? delivery.redeliveries() : failedDeliveries(delivery);
        if (count > 0) {
            header.setDeliveryCount(Math.min(count, Integer.MAX_VALUE));
        }
        return header;
    }

    private long failedDeliveries(Delivery delivery) {
        long unfailed =
                stored.headers().get(MessageHeaders.UNFAILED_RETURNS) instanceof Integer count
                        ? count
                        : 0;
        return Math.max(0, delivery.returns() - unfailed)
                + DeathHeaders.rejectCount(stored.headers());
    }

    /// Adds a header unless the envelope has it with the same value.
    private void exportHeader(String name, Object field) {
        if (!MessageImporter.isHeaderName(name)) {
            return;
        }
        boolean isAnnotation =
                name.startsWith("x-")
                        && !published.applicationProperties.entries().containsKey(name);
        MapSection.Entry entry = section(isAnnotation).entries().get(name);
        if (entry != null
                && (field.equals(importedHeader(isAnnotation, name, entry))
                        || field.equals(WideNumbers.toText(entry.value())))) {
            return;
        }
        if (name.equals(DeathAnnotation.HEADER) && field instanceof List<?> deaths) {
            addedAnnotations.put(DeathAnnotation.NAME, DeathAnnotation.of(deaths));
        } else if (isAnnotation) {
            addedAnnotations.put(name, OutcomeAnnotations.valueOf(stored.headers(), name, field));
        } else if (!FieldValues.isCompound(field)) {
            addedProperties.put(name, FieldValues.fromField(field));
        }
    }

    private MapSection section(boolean isAnnotation) {
        return isAnnotation ? published.annotations : published.applicationProperties;
    }

    private @Nullable Object importedHeader(
            boolean isAnnotation, Object key, MapSection.Entry entry) {
        return isAnnotation
                ? MessageImporter.annotationHeader(published, key, entry.value())
                : MessageImporter.propertyHeader(key, entry.value());
    }

    private void writeMap(boolean isAnnotation) {
        MapSection section = section(isAnnotation);
        Map<String, @Nullable Object> added = isAnnotation ? addedAnnotations : addedProperties;
        List<ByteBuffer> kept = new ArrayList<>();
        section.entries()
                .forEach(
                        (key, entry) -> {
                            Object header = importedHeader(isAnnotation, key, entry);
                            if (!added.containsKey(key)
                                    && (header == null
                                            || header.equals(
                                                    stored.headers().get(key.toString())))) {
                                kept.add(entry.bytes());
                            }
                        });
        if (added.isEmpty() && kept.size() == section.entries().size()) {
            out.append(section.bytes());
            return;
        }
        int map =
                out.beginSection(
                                isAnnotation
                                        ? MessageAnnotations.DESCRIPTOR_CODE
                                        : ApplicationProperties.DESCRIPTOR_CODE)
                        .beginCompound(EncodingCodes.MAP32);
        kept.forEach(out::append);
        added.forEach(
                (name, value) ->
                        out.write(isAnnotation ? Symbol.valueOf(name) : name).write(value));
        out.endCompound(map, 2 * (kept.size() + added.size()));
    }

    private List<ByteBuffer> exportBody() {
        String contentType = stored.contentType();
        if (envelope != null
                && Objects.equals(
                        contentType,
                        envelope.encoding()
                                .storedContentType(published.properties.getContentType()))
                && BodyMapper.toSections(envelope.encoding(), envelope.splits(), message.body())
                        instanceof List<ByteBuffer> sections) {
            return sections;
        }
        BodyEncoding encoding = BodyEncoding.ofContentType(contentType);
        List<ByteBuffer> sections = BodyMapper.toSections(encoding, List.of(), message.body());
        Byte jmsType = sections == null ? null : BodyMapper.JMS_TYPES.get(encoding);
        if (jmsType != null || published.annotations.get(BodyMapper.JMS_TYPE_ANNOTATION) != null) {
            addedAnnotations.put(BodyMapper.JMS_TYPE_ANNOTATION, jmsType);
        }
        if (differs(published.properties.getContentType(), contentType)) {
            published.properties.setContentType(contentType);
        }
        return sections == null ? BodyMapper.toData(List.of(), message.body()) : sections;
    }

    private void exportProperties() {
        Properties properties = published.properties;
        String messageId = MessageHeaders.messageId(stored);
        if (differs(MessageImporter.idText(properties.getMessageId()), messageId)) {
            properties.setMessageId(toId(messageId));
        }
        String correlationId = MessageHeaders.correlationId(stored);
        if (differs(MessageImporter.idText(properties.getCorrelationId()), correlationId)) {
            properties.setCorrelationId(toId(correlationId));
        }
        String user = stored.userId();
        if (differs(MessageImporter.userId(properties), user)) {
            properties.setUserId(user == null ? null : new Binary(user.getBytes(UTF_8)));
        }
        if (differs(MessageImporter.ifShort(properties.getSubject()), stored.type())) {
            properties.setSubject(stored.type());
        }
        if (differs(properties.getContentEncoding(), stored.contentEncoding())) {
            properties.setContentEncoding(stored.contentEncoding());
        }
        if (differs(properties.getCreationTime(), MessageHeaders.timestampMs(stored))) {
            properties.setCreationTime(MessageHeaders.timestampMs(stored));
        }
        // A JMS client would discard a dead letter that kept its expiry time.
        boolean isDeadLetter = stored.headers().get(DeathAnnotation.HEADER) != null;
        long expiryMs = MessageHeaders.expirationMs(stored);
        if ((expiryMs != 0 || (forJms && isDeadLetter))
                && differs(properties.getAbsoluteExpiryTime(), expiryMs)) {
            properties.setAbsoluteExpiryTime(expiryMs);
        }
        String group = FieldValues.text(stored.headers().get(MessageHeaders.GROUP_ID));
        if (differs(properties.getGroupId(), group)) {
            properties.setGroupId(group);
        }
        if (stored.headers().get(MessageHeaders.GROUP_SEQUENCE) instanceof Number sequence
                && differs(MessageImporter.groupSequence(properties), sequence.intValue())) {
            properties.setGroupSequence(sequence.intValue());
        }
    }

    private void exportAddresses() {
        String replyTo = stored.replyTo();
        // Version 0.3 stored a prefix such as queue:// as part of the name.
        boolean isVerbatim = Objects.equals(replyTo, published.properties.getReplyTo());
        if (!isVerbatim && differs(MessageImporter.replyTo(published), replyTo)) {
            published.properties.setReplyTo(
                    replyTo == null
                                    || replyTo.isEmpty()
                                    || replyTo.startsWith(NodeAddress.EXCHANGES)
                                    || replyTo.startsWith(NodeAddress.QUEUES)
                            ? replyTo
                            : toAddress(
                                    JmsDestination.ofReplyTo(replyTo),
                                    JmsNodeType.REPLY_TO_ANNOTATION));
        }
        if (forJms && envelope == null) {
            published.properties.setTo(
                    toAddress(
                            JmsDestination.ofRoute(message.exchange(), message.routingKey()),
                            JmsNodeType.TO_ANNOTATION));
            propertiesChanged = true;
        }
    }

    private String toAddress(JmsDestination destination, String typeAnnotation) {
        if (!forJms) {
            return NodeAddress.format(destination.exchange(), destination.routingKey());
        }
        addedAnnotations.put(typeAnnotation, JmsNodeType.annotationOf(destination));
        return NodeAddress.formatJms(destination);
    }

    /// Compares a field, and notes that the properties must be encoded anew if it has changed.
    private boolean differs(@Nullable Object imported, @Nullable Object current) {
        boolean differs = !Objects.equals(imported, current);
        propertiesChanged |= differs;
        return differs;
    }

    private static @Nullable Object toId(@Nullable String text) {
        return text != null && UUID_ID.matcher(text).matches()
                ? UUID.fromString(text.substring(MessageImporter.UUID_PREFIX.length()))
                : text;
    }
}
