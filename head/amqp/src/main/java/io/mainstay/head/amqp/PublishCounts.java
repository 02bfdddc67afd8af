package io.mainstay.head.amqp;

import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.TrafficCounters.Counter;

/// What one channel published in this turn; [Traffic] hears of it at the turn's end. Event loop only.
final class PublishCounts {

    private final TrafficCounters traffic;
    private final String vhost;
    private final int[] sizes = new int[TrafficCounters.sizeBucketCount()];
    private long bytes;
    private long received;
    private long toConfirm;
    private long routed;
    private long confirmed;

    /// The exchange of the latest message: most channels publish to one.
    private String exchange = "";

    private TrafficCounters.ExchangeCounters ofExchange;
    private long in;
    private long out;

    PublishCounts(TrafficCounters traffic, String vhost) {
        this.traffic = traffic;
        this.vhost = vhost;
        this.ofExchange = traffic.exchange(vhost, exchange);
    }

    void received(String to, int bodyBytes, boolean isToBeConfirmed) {
        at(to);
        in++;
        received++;
        toConfirm += isToBeConfirmed ? 1 : 0;
        bytes += bodyBytes;
        sizes[TrafficCounters.sizeBucket(bodyBytes)]++;
    }

    /// It goes to that many queues.
    void routed(String from, int queues) {
        at(from);
        out += queues;
        routed += queues;
    }

    /// It reached no queue.
    void unroutable(boolean givenBack) {
        traffic.increment(givenBack ? Counter.RETURNED : Counter.DROPPED);
    }

    void confirmed() {
        confirmed++;
    }

    private void at(String name) {
        if (!name.equals(exchange)) {
            tellExchange();
            exchange = name;
            ofExchange = traffic.exchange(vhost, name);
        }
    }

    private void tellExchange() {
        if (in != 0 || out != 0) {
            ofExchange.add(in, out);
            in = 0;
            out = 0;
        }
    }

    void tell() {
        tellExchange();
        if (received > 0) {
            traffic.add(Counter.RECEIVED, received);
            traffic.add(Counter.RECEIVED_CONFIRM, toConfirm);
            traffic.addSizes(sizes, bytes);
            java.util.Arrays.fill(sizes, 0);
            received = 0;
            toConfirm = 0;
            bytes = 0;
        }
        if (routed > 0) {
            traffic.add(Counter.ROUTED, routed);
            routed = 0;
        }
        if (confirmed > 0) {
            traffic.add(Counter.CONFIRMED, confirmed);
            confirmed = 0;
        }
    }
}
