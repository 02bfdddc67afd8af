package io.mainstay.messaging.client;

import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.api.ProtocolCounters;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.TrafficCounters.Counter;

/// Accumulates a channel's publish stats during one event loop iteration and flushes them to
/// [TrafficCounters] at its end. Confined to the event loop.
public final class ChannelPublishStats {

    private final TrafficCounters traffic;
    private final ProtocolCounters counters;
    private final String vhost;
    private final int[] sizes = new int[TrafficCounters.sizeBucketCount()];
    private long bytes;
    private long received;
    private long toConfirm;
    private long routed;
    private long confirmed;

    /// The exchange of the most recent message. Most channels publish to only one.
    private String exchange = "";

    private TrafficCounters.ExchangeCounters exchangeStats;
    private long in;
    private long out;

    public ChannelPublishStats(TrafficCounters traffic, MessagingProtocol protocol, String vhost) {
        this.counters = traffic.of(protocol);
        this.traffic = traffic;
        this.vhost = vhost;
        this.exchangeStats = traffic.exchange(vhost, exchange);
    }

    public void recordReceived(String exchangeName, int bodyBytes, boolean needsConfirm) {
        switchExchange(exchangeName);
        in++;
        received++;
        toConfirm += needsConfirm ? 1 : 0;
        bytes += bodyBytes;
        sizes[TrafficCounters.sizeBucket(bodyBytes)]++;
    }

    /// Records a message that was routed to the given number of queues.
    public void recordRouted(String exchangeName, int queues) {
        switchExchange(exchangeName);
        out += queues;
        routed += queues;
    }

    /// Records a message that was routed to no queue.
    public void recordUnroutable(boolean returned) {
        counters.add(returned ? Counter.RETURNED : Counter.DROPPED, 1);
    }

    public void recordConfirmed() {
        confirmed++;
    }

    private void switchExchange(String name) {
        if (!name.equals(exchange)) {
            flushExchange();
            exchange = name;
            exchangeStats = traffic.exchange(vhost, name);
        }
    }

    private void flushExchange() {
        if (in != 0 || out != 0) {
            exchangeStats.add(in, out);
            in = 0;
            out = 0;
        }
    }

    public void flush() {
        flushExchange();
        if (received > 0) {
            counters.add(Counter.RECEIVED, received);
            counters.add(Counter.RECEIVED_CONFIRM, toConfirm);
            counters.addSizes(sizes, bytes);
            java.util.Arrays.fill(sizes, 0);
            received = 0;
            toConfirm = 0;
            bytes = 0;
        }
        if (routed > 0) {
            counters.add(Counter.ROUTED, routed);
            routed = 0;
        }
        if (confirmed > 0) {
            counters.add(Counter.CONFIRMED, confirmed);
            confirmed = 0;
        }
    }
}
