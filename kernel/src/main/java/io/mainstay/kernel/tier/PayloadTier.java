package io.mainstay.kernel.tier;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.StateMachine;

import java.util.stream.LongStream;

/// The remote tier of one [TieredMachine] in one replica. Thread-safe. The defaults describe a tier that is empty.
public interface PayloadTier {

    PayloadTier NONE = new PayloadTier() {};

    /// Returns the address below which an owner's payloads are only in the object store; 0 if none is.
    default long localFrom(long owner) {
        return 0;
    }

    /// Returns the address below which an owner's payloads are in the object store; 0 if none is.
    default long uploadedEnd(long owner) {
        return 0;
    }

    /// Returns the size of an owner's evicted segments, the oldest of which may be partly dead.
    default long evictedBytes(long owner) {
        return 0;
    }

    /// Returns an owner's [storage class][StateMachine.PayloadSink#setStorageClass]: `untiered`, or a negative one if eviction ends the local life of its payloads.
    default long storageClass(long owner, long untiered) {
        return untiered;
    }

    /// Returns a store that reads an owner's payloads from either tier. Its reads may throw a [RemoteReadException].
    default PayloadStore payloads(long owner, RaftGroup group) {
        return group.payloads();
    }

    /// Runs a task that reads evicted payloads, on a thread that no local read waits for. Callers limit their pending tasks.
    default void executeRemoteRead(Runnable task) {
        task.run();
    }

    /// Reports those payloads of an owner that are not evicted; for [StateMachine#forEachPayload].
    default void forEachLocalPayload(
            TieredMachine machine, long owner, long from, long to, StateMachine.PayloadSink sink) {
        long localFrom = localFrom(owner);
        if (localFrom < to) {
            machine.forEachPayloadOf(
                    owner,
                    Math.max(from, localFrom),
                    to,
                    (address, bytes) -> {
                        if (address >= localFrom) {
                            sink.accept(address, bytes);
                        }
                    });
        }
    }

    /// Returns the owners that have segments in the object store.
    default LongStream remoteOwners() {
        return LongStream.empty();
    }
}
