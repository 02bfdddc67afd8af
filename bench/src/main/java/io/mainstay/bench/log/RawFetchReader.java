package io.mainstay.bench.log;

import io.mainstay.bench.log.KafkaLoadClient.LoadResult;
import io.mainstay.bench.process.ServerProcess;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/// Fetches a topic without decoding its batches. Shows how fast a server serves old records when
/// the consumer is not the bottleneck.
final class RawFetchReader {

    /// The last Fetch version that identifies topics by name.
    private static final short FETCH_VERSION = 12;

    /// The same limit that Kafka's consumer requests.
    private static final int PARTITION_BYTES = 1 << 20;

    private static final int MAX_BYTES = 16 << 20;

    private final ByteBuffer in = ByteBuffer.allocateDirect(MAX_BYTES + 2 * PARTITION_BYTES);

    /// Reads from the first record to the last, one request at a time.
    LoadResult read(ServerProcess server, String name, int partitions) throws IOException {
        FetchTopic topic = new FetchTopic().setTopic(name);
        for (int i = 0; i < partitions; i++) {
            topic.partitions()
                    .add(
                            new FetchPartition()
                                    .setPartition(i)
                                    .setPartitionMaxBytes(PARTITION_BYTES));
        }
        FetchRequestData fetchRequest = new FetchRequestData().setMaxBytes(MAX_BYTES);
        fetchRequest.topics().add(topic);
        double cpu = server.cpuSeconds();
        long startNanos = System.nanoTime();
        long bytes = 0;
        try (SocketChannel socket =
                SocketChannel.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()))) {
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            for (boolean more = true; more; ) {
                more = false;
                for (PartitionData partitionData :
                        fetch(socket, fetchRequest).responses().getFirst().partitions()) {
                    FetchPartition partitionRequest =
                            topic.partitions().get(partitionData.partitionIndex());
                    bytes += advance(partitionData, partitionRequest);
                    more |= partitionRequest.fetchOffset() < partitionData.highWatermark();
                }
            }
        }
        long records = topic.partitions().stream().mapToLong(FetchPartition::fetchOffset).sum();
        return new LoadResult(
                records, bytes, (System.nanoTime() - startNanos) / 1e9, server.cpuSeconds() - cpu);
    }

    /// Advances the fetch offset of `partitionRequest` past the complete batches and returns their
    /// size in bytes.
    private static long advance(PartitionData partitionData, FetchPartition partitionRequest)
            throws IOException {
        if (partitionData.errorCode() != 0) {
            throw new IOException(
                    "Fetch failed with Kafka error code " + partitionData.errorCode());
        }
        long bytes = 0;
        for (RecordBatch batch : FetchResponse.recordsOrFail(partitionData).batches()) {
            partitionRequest.setFetchOffset(batch.nextOffset());
            bytes += batch.sizeInBytes();
        }
        return bytes;
    }

    private FetchResponseData fetch(SocketChannel socket, FetchRequestData fetchRequest)
            throws IOException {
        ByteBuffer request =
                new FetchRequest(fetchRequest, FETCH_VERSION)
                        .serializeWithHeader(
                                new RequestHeader(ApiKeys.FETCH, FETCH_VERSION, "bench", 0));
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + request.remaining());
        socket.write(frame.putInt(request.remaining()).put(request).flip());
        ByteBuffer response = readFully(socket, readFully(socket, Integer.BYTES).getInt());
        ResponseHeader.parse(response, ApiKeys.FETCH.responseHeaderVersion(FETCH_VERSION));
        return new FetchResponseData(new ByteBufferAccessor(response), FETCH_VERSION);
    }

    private ByteBuffer readFully(SocketChannel socket, int bytes) throws IOException {
        in.clear().limit(bytes);
        while (in.hasRemaining()) {
            if (socket.read(in) < 0) {
                throw new EOFException("Server closed the connection");
            }
        }
        return in.flip();
    }
}
