package io.mainstay.bench.log;

import io.mainstay.bench.log.TopicClient.Done;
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

/// Reads a topic and opens no batch: how fast a server hands out old records where the consumer is not the limit.
final class BareReader {

    /// The last one that names topics.
    private static final short VERSION = 12;

    /// As Kafka's consumer asks for.
    private static final int PARTITION_BYTES = 1 << 20;

    private static final int MOST_BYTES = 16 << 20;

    private final ByteBuffer in = ByteBuffer.allocateDirect(MOST_BYTES + 2 * PARTITION_BYTES);

    /// From the first record to the last, one request after the other.
    Done read(ServerProcess server, String name, int partitions) throws IOException {
        FetchTopic topic = new FetchTopic().setTopic(name);
        for (int i = 0; i < partitions; i++) {
            topic.partitions()
                    .add(
                            new FetchPartition()
                                    .setPartition(i)
                                    .setPartitionMaxBytes(PARTITION_BYTES));
        }
        FetchRequestData asked = new FetchRequestData().setMaxBytes(MOST_BYTES);
        asked.topics().add(topic);
        double cpu = server.cpuSeconds();
        long began = System.nanoTime();
        long bytes = 0;
        try (SocketChannel socket =
                SocketChannel.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()))) {
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            for (boolean more = true; more; ) {
                more = false;
                for (PartitionData found :
                        fetch(socket, asked).responses().getFirst().partitions()) {
                    FetchPartition wish = topic.partitions().get(found.partitionIndex());
                    bytes += take(found, wish);
                    more |= wish.fetchOffset() < found.highWatermark();
                }
            }
        }
        long records = topic.partitions().stream().mapToLong(FetchPartition::fetchOffset).sum();
        return new Done(
                records, bytes, (System.nanoTime() - began) / 1e9, server.cpuSeconds() - cpu);
    }

    /// Moves `wish` behind the whole batches; returns their bytes.
    private static long take(PartitionData found, FetchPartition wish) throws IOException {
        if (found.errorCode() != 0) {
            throw new IOException("a fetch was answered with error " + found.errorCode());
        }
        long bytes = 0;
        for (RecordBatch batch : FetchResponse.recordsOrFail(found).batches()) {
            wish.setFetchOffset(batch.nextOffset());
            bytes += batch.sizeInBytes();
        }
        return bytes;
    }

    private FetchResponseData fetch(SocketChannel socket, FetchRequestData asked)
            throws IOException {
        ByteBuffer request =
                new FetchRequest(asked, VERSION)
                        .serializeWithHeader(new RequestHeader(ApiKeys.FETCH, VERSION, "bench", 0));
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + request.remaining());
        socket.write(frame.putInt(request.remaining()).put(request).flip());
        ByteBuffer answer = next(socket, next(socket, Integer.BYTES).getInt());
        ResponseHeader.parse(answer, ApiKeys.FETCH.responseHeaderVersion(VERSION));
        return new FetchResponseData(new ByteBufferAccessor(answer), VERSION);
    }

    private ByteBuffer next(SocketChannel socket, int bytes) throws IOException {
        in.clear().limit(bytes);
        while (in.hasRemaining()) {
            if (socket.read(in) < 0) {
                throw new EOFException("the server closed the connection");
            }
        }
        return in.flip();
    }
}
