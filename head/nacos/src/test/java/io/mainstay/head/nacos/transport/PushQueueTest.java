package io.mainstay.head.nacos.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.nacos.wire.NacosMessage;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

class PushQueueTest implements PushQueue.Output {
    private final List<NacosMessage> sent = new ArrayList<>();
    private final PushQueue queue = new PushQueue(this);
    private boolean isWritable = true;

    @Override
    public boolean isWritable() {
        return isWritable;
    }

    @Override
    public void send(NacosMessage message) {
        sent.add(message);
    }

    private NacosMessage add(Object key) {
        NacosMessage message = NacosMessage.push("Test", _ -> {});
        queue.add(key, () -> message);
        return message;
    }

    @Test
    void pushesBehindAnUnackedOneAreMerged() {
        NacosMessage first = add("a");
        add("a");
        NacosMessage last = add("a");
        NacosMessage other = add("b");
        queue.onAck(first.requestId());
        assertThat(sent).containsExactly(first, other, last);
    }

    @Test
    void retrySendsTheLatestUntilItIsAcked() {
        NacosMessage first = add("a");
        NacosMessage latest = add("a");
        tick(2);
        queue.onAck(first.requestId());
        tick(2);
        queue.onAck(latest.requestId());
        tick(4);
        assertThat(sent).containsExactly(first, latest, latest);
    }

    @Test
    void backpressureLosesNoPush() {
        isWritable = false;
        List<NacosMessage> all = IntStream.range(0, 200).mapToObj(this::add).toList();
        add("cancelled");
        queue.cancel("cancelled");
        assertThat(sent).isEmpty();
        isWritable = true;
        queue.sendWaiting();
        assertThat(sent).hasSizeLessThan(all.size());
        all.forEach(message -> queue.onAck(message.requestId()));
        assertThat(sent).isEqualTo(all);
    }

    private void tick(int times) {
        IntStream.range(0, times).forEach(_ -> queue.tick());
    }
}
