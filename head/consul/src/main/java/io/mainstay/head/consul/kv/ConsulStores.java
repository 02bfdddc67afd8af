package io.mainstay.head.consul.kv;

import io.mainstay.common.Result;
import io.mainstay.head.consul.wire.ConsulException;
import io.mainstay.kv.api.KvProtocol;
import io.mainstay.kv.api.KvStore;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.api.KvStores;
import io.mainstay.kv.api.KvView;

import java.util.concurrent.CompletableFuture;

/// Finds and reads the Consul store of a namespace.
final class ConsulStores {
    private ConsulStores() {}

    static KvStore of(KvStores stores, String namespace) {
        return stores.store(new KvStoreId(namespace, KvProtocol.CONSUL));
    }

    static CompletableFuture<KvView> read(KvStore store) {
        CompletableFuture<Result<KvView>> view = new CompletableFuture<>();
        store.read(view::complete);
        return view.thenApply(ConsulException::unwrap);
    }

    static CompletableFuture<KvView> readLocal(KvStore store) {
        return CompletableFuture.completedFuture(store.readLocal())
                .thenApply(ConsulException::unwrap);
    }
}
