package io.mainstay.it.memory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.api.KvOperation;
import io.mainstay.kv.api.KvProtocol;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.command.KvChange;
import io.mainstay.kv.command.KvCommand;
import io.mainstay.kv.command.KvLimits;
import io.mainstay.kv.state.KvMachine;

import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Samples of the key-value store; see [StoreSamples].
final class KvSamples {
    private KvSamples() {}

    static void addTo(Map<String, Supplier<LongSupplier>> all) {
        all.put("etcd keys, small", () -> fill(30_000, i -> put(i, 9, 0)));
        all.put("etcd keys, huge", () -> fill(20, i -> put(i, 530_000, 0)));
        all.put("etcd keys, history", () -> fill(30_000, i -> put(i % 100, 9, 0)));
        all.put(
                "etcd keys, each with a lease",
                () ->
                        fill(
                                30_000,
                                i ->
                                        i % 2 == 0
                                                ? new KvChange.Grant(KvLeaseTerms.of(i + 1, 1_000))
                                                : put(i, 9, i)));
    }

    private static KvChange put(int key, int bytes, long lease) {
        return new KvChange.Execute(
                KvOperation.Put.of(("k" + key).getBytes(UTF_8), new byte[bytes], lease));
    }

    private static LongSupplier fill(int count, IntFunction<KvChange> change) {
        KvMachine machine = new KvMachine();
        for (int i = 0; i < count; i++) {
            machine.apply(
                    i,
                    0,
                    KvCommand.CODEC.decode(
                            KvCommand.CODEC.encode(
                                    new KvCommand.Write(
                                            new KvStoreId("default", KvProtocol.ETCD),
                                            new KvLimits(1L << 30, 1L << 30),
                                            change.apply(i)))));
        }
        machine.publish(count);
        return () -> machine.state().liveBytes() + machine.state().historyBytes();
    }
}
