package io.mainstay.keyspace.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.keyspace.view.ClusterClients;
import io.mainstay.keyspace.view.Keyspace;
import io.mainstay.keyspace.view.KeyspaceCodec;
import io.mainstay.keyspace.view.SlotClaim;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// The whole replicated state at one point of the log. Immutable.
///
/// @param sequence the number of commands applied, which seeds their random numbers
/// @param timeMs the timestamp of the last of them
/// @param claims by namespace, for those that have begun to move to or from this raft group
public record KeyspaceState(
        long sequence,
        long timeMs,
        MemorySettings memory,
        Keyspace keyspace,
        ClusterClients clients,
        SortedMap<String, SlotClaim> claims)
        implements StateMachine.FrozenState {
    public static final KeyspaceState INITIAL =
            new KeyspaceState(
                    0,
                    0,
                    MemorySettings.INITIAL,
                    Keyspace.empty(0, 0),
                    ClusterClients.LEVEL_5,
                    Collections.emptySortedMap());

    public boolean isInitialized() {
        return sequence > 0;
    }

    public long epochOf(String namespace) {
        return claims.getOrDefault(namespace, SlotClaim.NOTHING).epoch();
    }

    @Override
    public void snapshot(StateMachine.SnapshotSink sink) {
        FieldWriter out = new FieldWriter(1024);
        memory.write(out.number(sequence).number(timeMs));
        KeyspaceCodec.write(keyspace, clients.hasLevel6(), out, sink::writeIfFull);
        if (clients.hasLevel6()) {
            clients.write(out, sink::writeIfFull);
        }
        claims.forEach((namespace, claim) -> claim.write(out.text(namespace), sink::writeIfFull));
        sink.write(out.finish());
    }

    static KeyspaceState read(FieldReader in, boolean hasLevel6) {
        long sequence = in.number();
        long timeMs = in.number();
        MemorySettings memory = MemorySettings.read(in);
        Keyspace keyspace = KeyspaceCodec.read(in, hasLevel6);
        ClusterClients clients =
                hasLevel6 ? ClusterClients.read(in, keyspace.hasher()) : ClusterClients.LEVEL_5;
        SortedMap<String, SlotClaim> claims = new TreeMap<>();
        while (in.hasMore()) {
            claims.put(in.text(), SlotClaim.read(in, keyspace.hasher()));
        }
        return new KeyspaceState(sequence, timeMs, memory, keyspace, clients, claims);
    }

    /// Hashes every key and value.
    public long fullDigest() {
        return fullDigest(() -> {});
    }

    /// @param onPart runs after each part of the state, and may throw
    public long fullDigest(Runnable onPart) {
        CRC32C crc = new CRC32C();
        snapshot(
                bytes -> {
                    crc.update(bytes);
                    onPart.run();
                });
        return crc.getValue();
    }
}
