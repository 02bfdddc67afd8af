package io.mainstay.server.golden;

import io.mainstay.kv.api.KvCompare;
import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.api.KvOperation;
import io.mainstay.kv.api.KvProtocol;
import io.mainstay.kv.api.KvRange;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.command.KvChange;
import io.mainstay.kv.command.KvCommand;
import io.mainstay.kv.command.KvLimits;

import java.util.List;

/// Commands that leave keys, history, a lease and a lock delay in a snapshot.
final class KvExamples {

    private static final byte[] KEY = {'k'};
    private static final KvOperation PUT = KvOperation.Put.of(KEY, new byte[] {'v'}, 7);

    static final List<KvCommand> ALL =
            List.of(
                    write(
                            new KvChange.Grant(
                                    new KvLeaseTerms(7, 10_000, true, 15_000, new byte[] {'a'}))),
                    write(
                            new KvChange.Execute(
                                    new KvOperation.Txn(
                                            List.of(
                                                    KvCompare.equal(
                                                            KEY, KvCompare.Field.VERSION, 0)),
                                            List.of(PUT),
                                            List.of(new KvOperation.Read(1))))),
                    write(new KvChange.Revoke(7, 1)),
                    write(new KvChange.Execute(new KvOperation.Delete(KvRange.ALL))),
                    write(new KvChange.Grant(KvLeaseTerms.of(7, 5_000))),
                    write(new KvChange.Execute(PUT)));

    private KvExamples() {}

    private static KvCommand write(KvChange change) {
        return new KvCommand.Write(
                new KvStoreId("default", KvProtocol.ETCD), new KvLimits(1 << 20, 1 << 20), change);
    }
}
