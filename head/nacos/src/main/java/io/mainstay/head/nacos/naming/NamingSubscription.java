package io.mainstay.head.nacos.naming;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.head.nacos.transport.NacosConnection;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosMessage;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.push.InstanceSelector;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.push.PushSubscriber;
import io.mainstay.registry.push.PushSubscription;
import io.mainstay.registry.push.ServiceDelta;

import org.jspecify.annotations.Nullable;

/// Pushes the whole list of one query to one connection: at the start, because a client that
/// subscribes again ignores the response, and after each change.
final class NamingSubscription implements PushSubscriber {

    private final NacosConnection connection;
    private final InstanceQuery query;
    private final InstanceListCache lists;
    private @Nullable PushSubscription subscription;

    NamingSubscription(NacosConnection connection, InstanceQuery query, InstanceListCache lists) {
        this.connection = connection;
        this.query = query;
        this.lists = lists;
    }

    /// Called on the event loop, like [#send] and [#close].
    void start(PushEngine engine) {
        ServiceName name = query.service().inRegistry();
        subscription =
                engine.subscribe(
                        name.namespace(),
                        name.service(),
                        InstanceSelector.ALL,
                        0,
                        "nacos:" + connection.clientIp(),
                        this);
        if (subscription == null) {
            throw new NacosException(
                    NacosException.Kind.LIMIT,
                    "The subscribers of this service use too many selectors.");
        }
    }

    @Override
    public long heapBytes() {
        return HeapSize.of(query.clusters());
    }

    /// The connection merges the pushes of a slow client.
    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public int push(ServiceDelta delta) {
        // Encodes the list here, off the event loops.
        int bytes = message() instanceof NacosMessage message ? message.size() : 0;
        connection.execute(this::send);
        return bytes;
    }

    void send() {
        if (subscription != null) {
            connection.push(query, () -> subscription == null ? null : message());
        }
    }

    /// Returns null for a list that is too large, whose error the client gets with its next query.
    private @Nullable NacosMessage message() {
        EncodedInstanceList list = lists.current(query);
        return list.isTooLarge() ? null : list.push();
    }

    void close() {
        if (subscription != null) {
            subscription.close();
            subscription = null;
        }
    }
}
