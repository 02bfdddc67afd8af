package io.mainstay.head.amqp10.message;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.ValueReader;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.DeliveryAnnotations;
import org.apache.qpid.protonj2.types.messaging.Footer;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/// An encoded message, split into its sections. The body is not decoded. Delivery annotations are meant for this hop, and are dropped.
public final class MessageSections {

    /// The max size of all sections but the body. They are stored twice, within [io.mainstay.messaging.api.ComposedMessage#MAX_PROPERTIES_BYTES].
    public static final int MAX_METADATA_BYTES = 60 << 10;

    static final int MAX_BODY_SECTIONS = 1024;
    static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

    private static final List<Class<?>> ORDER =
            List.of(
                    Header.class,
                    DeliveryAnnotations.class,
                    MessageAnnotations.class,
                    Properties.class,
                    ApplicationProperties.class,
                    Data.class,
                    AmqpSequence.class,
                    AmqpValue.class,
                    Footer.class);

    Header header = new Header();
    MapSection annotations = MapSection.ABSENT;
    Properties properties = new Properties();
    ByteBuffer propertiesBytes = NO_BYTES;
    MapSection applicationProperties = MapSection.ABSENT;
    ByteBuffer footerBytes = NO_BYTES;

    /// All body sections, with their descriptors.
    ByteBuffer bodyBytes = NO_BYTES;

    /// The class of the body sections, or `null` if there are none.
    @Nullable Class<?> bodyClass;

    /// The encoded value of each body section.
    final List<ByteBuffer> bodyValues = new ArrayList<>(1);

    MessageSections() {}

    /// @param message a heap buffer at position 0, which the result shares
    public static MessageSections parse(ByteBuffer message) throws Amqp10Exception {
        MessageSections sections = new MessageSections();
        ValueReader reader = new ValueReader(message);
        int previousRank = -1;
        while (reader.hasRemaining()) {
            int start = reader.position();
            Class<?> type = reader.readDescriptor();
            int rank = ORDER.indexOf(type);
            boolean isRepeatable = type == Data.class || type == AmqpSequence.class;
            if (rank < previousRank || (rank == previousRank && !isRepeatable)) {
                throw Amqp10Exception.malformed(
                        "Unknown, repeated or misplaced message section: " + type.getSimpleName());
            }
            previousRank = rank;
            int valueStart = reader.position();
            reader.skip();
            int end = reader.position();
            if (isRepeatable || type == AmqpValue.class) {
                sections.addBody(type, message.slice(valueStart, end - valueStart));
                int bodyStart = start - sections.bodyBytes.remaining();
                sections.bodyBytes = message.slice(bodyStart, end - bodyStart);
            } else if (end - sections.bodyBytes.remaining() > MAX_METADATA_BYTES) {
                throw tooLarge(
                        "Properties and annotations of a message exceed %d bytes"
                                .formatted(MAX_METADATA_BYTES));
            } else {
                sections.addMetadata(type, message.slice(start, end - start));
            }
        }
        return sections;
    }

    private void addBody(Class<?> type, ByteBuffer value) throws Amqp10Exception {
        if (bodyClass != null && bodyClass != type) {
            throw Amqp10Exception.malformed("A message has body sections of different types");
        }
        if (bodyValues.size() == MAX_BODY_SECTIONS) {
            throw tooLarge("A message has more than %d body sections".formatted(MAX_BODY_SECTIONS));
        }
        bodyClass = type;
        bodyValues.add(value);
    }

    private void addMetadata(Class<?> type, ByteBuffer section) throws Amqp10Exception {
        if (type == Header.class) {
            header = (Header) decode(section);
        } else if (type == MessageAnnotations.class) {
            annotations = MapSection.parse(section);
        } else if (type == Properties.class) {
            properties = (Properties) decode(section);
            propertiesBytes = section;
        } else if (type == ApplicationProperties.class) {
            applicationProperties = MapSection.parse(section);
        } else if (type == Footer.class) {
            footerBytes = MapSection.parse(section).bytes();
        }
    }

    private static Object decode(ByteBuffer section) throws Amqp10Exception {
        return Objects.requireNonNull(new ValueReader(section).read());
    }

    private static Amqp10Exception tooLarge(String message) {
        return new Amqp10Exception(LinkError.MESSAGE_SIZE_EXCEEDED, message);
    }

    public Properties properties() {
        return properties;
    }

    /// Decodes an `amqp-value` body, and returns `null` for any other. Only for small messages.
    public @Nullable Object decodeValue() throws Amqp10Exception {
        return bodyClass == AmqpValue.class ? new ValueReader(bodyValues.getFirst()).read() : null;
    }

    /// Returns the address of a message that is sent on a link without one.
    public NodeAddress to(Predicate<JmsDestination> isExistingQueue) throws ClientException {
        if (properties.getTo() == null) {
            throw new ClientException(
                    Kind.INVALID,
                    "A message on a link without a target address needs the property 'to'");
        }
        JmsNodeType type = JmsNodeType.ofAnnotation(annotations.get(JmsNodeType.TO_ANNOTATION));
        return NodeAddress.parse(
                NodeAddress.preferExisting(properties.getTo(), type, isExistingQueue), type);
    }
}
