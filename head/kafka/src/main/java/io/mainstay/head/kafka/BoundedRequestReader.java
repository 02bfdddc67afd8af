package io.mainstay.head.kafka;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.memory.HeapLimit;

import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;

/// Gives Kafka's parsers the bytes of one request, and stops them before they fill the heap.
///
/// An element of one byte on the wire takes about a hundred on the heap, and more in the response.
/// Kafka's parsers limit each array, but not the sum of nested ones. Records are not copied, so they
/// do not count.
final class BoundedRequestReader extends ByteBufferAccessor {

    /// The heap that an element takes while its request is pending, with the handler's state.
    private static final int PARSED_BYTES_PER_ELEMENT = 256;

    /// Kafka's parser would copy tagged fields of any size. A client id has at most 32 KiB.
    private static final int MAX_HEADER_BYTES = 33 << 10;

    /// Max repeated names in a request whose response has all the members or offsets of each name.
    private static final int MAX_REPEATS = 16;

    /// The weight of an element whose response has all the settings of a topic.
    private static final int ELEMENTS_PER_CONFIG_RESOURCE = 20;

    private final long maxElements;
    private final long maxCopiedBytes;
    private long elements;
    private long copiedBytes;
    private int lastInt;
    private boolean hasReservedString;

    BoundedRequestReader(ByteBuffer bytes, long heapBytes) {
        super(bytes);
        this.maxElements = HeapLimit.KAFKA_REQUEST_ELEMENTS.share().applyTo(heapBytes);
        this.maxCopiedBytes = HeapLimit.KAFKA_REQUEST_STRINGS.share().applyTo(heapBytes);
    }

    /// Parses the header of a request, and advances `request` to the body.
    static RequestHeader parseHeader(ByteBuffer request) {
        int end = request.limit();
        request.limit(request.position() + Math.min(request.remaining(), MAX_HEADER_BYTES));
        RequestHeader header = RequestHeader.parse(request);
        request.limit(end);
        return header;
    }

    /// Parses the body of a request.
    ///
    /// @throws IOException if it is malformed or exceeds a limit
    AbstractRequest parse(RequestContext context) throws IOException {
        RequestHeader header = context.header;
        if (header.apiKey() == ApiKeys.API_VERSIONS && !header.isApiVersionSupported()) {
            // Its body is not read.
            return context.parseRequest(buffer()).request;
        }
        try {
            addElements(header.data().unknownTaggedFields().size());
            AbstractRequest request =
                    AbstractRequest.parseRequest(header.apiKey(), header.apiVersion(), this)
                            .request;
            if (request.data() instanceof DescribeConfigsRequestData describe) {
                addElements((long) describe.resources().size() * ELEMENTS_PER_CONFIG_RESOURCE);
            } else if (request.data() instanceof CreateTopicsRequestData create) {
                addElements((long) create.topics().size() * ELEMENTS_PER_CONFIG_RESOURCE);
            }
            checkRepeats(describedNames(request.data()));
            return request;
        } catch (RuntimeException e) {
            // Kafka's parsers throw arbitrary exceptions for malformed requests.
            throw new IOException(
                    "cannot read its %s request, version %d: %s"
                            .formatted(
                                    header.apiKey().name,
                                    header.apiVersion(),
                                    e.getMessage() == null ? e : e.getMessage()),
                    e);
        }
    }

    /// Returns the groups or transactions whose whole state the response contains.
    private static List<String> describedNames(ApiMessage request) {
        return switch (request) {
            case DescribeGroupsRequestData describe -> describe.groups();
            case ConsumerGroupDescribeRequestData describe -> describe.groupIds();
            case ShareGroupDescribeRequestData describe -> describe.groupIds();
            case DescribeTransactionsRequestData describe -> describe.transactionalIds();
            case OffsetFetchRequestData fetch ->
                    fetch.groups().stream().map(group -> group.groupId()).toList();
            case DescribeShareGroupOffsetsRequestData describe ->
                    describe.groups().stream().map(group -> group.groupId()).toList();
            default -> List.of();
        };
    }

    private static void checkRepeats(List<String> names) {
        if (names.size() > MAX_REPEATS
                && names.size() - new HashSet<>(names).size() > MAX_REPEATS) {
            throw new InvalidRequestException(
                    "it repeats more than %d names".formatted(MAX_REPEATS));
        }
    }

    /// Estimates the heap that the parsed request takes.
    long parsedBytes() {
        return elements * PARSED_BYTES_PER_ELEMENT + copiedBytes;
    }

    /// Whether any string, and so possibly a name, is [reserved][QualifiedName#isReserved].
    boolean hasReservedString() {
        return hasReservedString;
    }

    @Override
    public int readInt() {
        lastInt = super.readInt();
        return lastInt;
    }

    @Override
    public int readUnsignedVarint() {
        int value = super.readUnsignedVarint();
        // The length of a compact array is stored plus one.
        lastInt = value - 1;
        return value;
    }

    /// The generated parsers call this exactly when they have read the length of an array, before
    /// they allocate it. `BoundedRequestReaderTest` fails if a release of Kafka changes that.
    @Override
    public int remaining() {
        int remaining = super.remaining();
        addElements(Math.clamp(lastInt, 0, remaining));
        lastInt = 0;
        return remaining;
    }

    /// Adds the one that [#readUnsignedVarint] subtracted from the number of tagged fields.
    @Override
    public List<RawTaggedField> readUnknownTaggedField(
            @Nullable List<RawTaggedField> unknowns, int tag, int size) {
        if (unknowns == null) {
            addElements(1);
        }
        return super.readUnknownTaggedField(unknowns, tag, size);
    }

    @Override
    public byte[] readArray(int size) {
        copiedBytes += Math.max(0, size);
        if (copiedBytes > maxCopiedBytes) {
            throw new InvalidRequestException(
                    "it has more than %d bytes apart from records; send smaller requests, or give the node a larger heap"
                            .formatted(maxCopiedBytes));
        }
        return super.readArray(size);
    }

    @Override
    public String readString(int length) {
        String string = super.readString(length);
        hasReservedString |= QualifiedName.isReserved(string);
        return string;
    }

    private void addElements(long count) {
        elements += count;
        if (elements > maxElements) {
            throw new InvalidRequestException(
                    "it has more than %d elements; send smaller requests, or give the node a larger heap"
                            .formatted(maxElements));
        }
    }
}
