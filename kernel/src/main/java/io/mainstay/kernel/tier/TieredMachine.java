package io.mainstay.kernel.tier;

import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;

import java.util.Collection;

/// A state machine whose payloads may move to the object store. An *owner* is a partition or a queue. Apply thread only.
public interface TieredMachine {

    MachineId id();

    /// Called once, before the group starts. From then on [StateMachine#forEachPayload] and
    /// [StateMachine#livePayloadBytes] must leave out what the tier has evicted.
    void setTier(PayloadTier tier);

    /// Returns the ids of all owners, in ascending order.
    Collection<Long> owners();

    /// Returns a lower bound of the addresses of an owner's live payloads, evicted or not;
    /// `Long.MAX_VALUE` if it has none or does not exist.
    long lowestAddressOf(long owner);

    /// Like [StateMachine#forEachPayload], for one owner and including evicted payloads.
    void forEachPayloadOf(long owner, long from, long to, StateMachine.PayloadSink sink);

    /// Returns the lowest address of an applied payload that an owner may still gain, for example when a
    /// transaction commits. Uploads stop below it.
    default long lowestUnassignedAddress() {
        return Long.MAX_VALUE;
    }
}
