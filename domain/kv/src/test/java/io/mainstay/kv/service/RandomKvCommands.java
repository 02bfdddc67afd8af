package io.mainstay.kv.service;

import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvEvent;
import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.api.KvOperation;
import io.mainstay.kv.api.KvProtocol;
import io.mainstay.kv.api.KvRange;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.command.KvChange;
import io.mainstay.kv.command.KvCommand;
import io.mainstay.kv.command.KvLimits;

import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/// Random commands on a few keys and leases of one store.
final class RandomKvCommands {

    static final KvStoreId STORE = new KvStoreId("random", KvProtocol.ETCD);
    static final KvLimits LIMITS = new KvLimits(1 << 20, 30_000);

    private RandomKvCommands() {}

    static byte[] key(RandomGenerator random) {
        byte[] key = new byte[random.nextInt(1, 4)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) random.nextInt(-1, 2);
        }
        return key;
    }

    static KvRange range(RandomGenerator random) {
        return switch (random.nextInt(8)) {
            case 0 -> new KvRange(key(random), null);
            case 1, 2 -> new KvRange(key(random), key(random));
            case 3, 4 -> KvRange.prefix(key(random));
            default -> KvRange.of(key(random));
        };
    }

    private static KvOperation put(RandomGenerator random) {
        return KvOperation.Put.of(key(random), key(random), random.nextInt(3));
    }

    static KvCommand next(RandomGenerator random) {
        KvChange change =
                switch (random.nextInt(12)) {
                    case 0, 1 ->
                            new KvChange.Grant(
                                    new KvLeaseTerms(
                                            random.nextInt(1, 3),
                                            500L * random.nextInt(2),
                                            random.nextBoolean(),
                                            random.nextInt(2),
                                            key(random)));
                    case 2 -> new KvChange.Revoke(random.nextInt(1, 3), 0);
                    case 3 -> new KvChange.Execute(new KvOperation.Delete(range(random)));
                    case 4 ->
                            new KvChange.Execute(
                                    new KvOperation.Txn(
                                            List.of(),
                                            List.of(
                                                    put(random),
                                                    new KvOperation.Delete(range(random)),
                                                    put(random)),
                                            List.of()));
                    default -> new KvChange.Execute(put(random));
                };
        return new KvCommand.Write(STORE, LIMITS, change);
    }

    static String describe(KvEntry entry) {
        return entry == null
                ? "none"
                : Arrays.toString(entry.key())
                        + Arrays.toString(entry.value())
                        + List.of(entry.modRevision(), entry.version(), entry.lease());
    }

    static String describe(KvEvent event) {
        return event.revision() + describe(event.previous()) + describe(event.current());
    }
}
