package io.mainstay.kernel.group;

import io.mainstay.common.StoredInput;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// Delegates to another state machine, so that a test can override single methods.
public class ForwardingMachine<C, R> implements StateMachine<C, R> {

    protected final StateMachine<C, R> machine;

    protected ForwardingMachine(StateMachine<C, R> machine) {
        this.machine = machine;
    }

    @Override
    public MachineId id() {
        return machine.id();
    }

    @Override
    public C decode(int version, ByteBuffer command) {
        return machine.decode(version, command);
    }

    @Override
    public C decode(int version, ByteBuffer command, long address) {
        return machine.decode(version, command, address);
    }

    @Override
    public C decodeWithPayload(int version, ByteBuffer head, long bodyAddress, int bodyBytes) {
        return machine.decodeWithPayload(version, head, bodyAddress, bodyBytes);
    }

    @Override
    public boolean retainsPayload(C command) {
        return machine.retainsPayload(command);
    }

    @Override
    public long payloadsNeededFrom() {
        return machine.payloadsNeededFrom();
    }

    @Override
    public void forEachPayload(long from, long to, PayloadSink sink) {
        machine.forEachPayload(from, to, sink);
    }

    @Override
    public long livePayloadBytes() {
        return machine.livePayloadBytes();
    }

    @Override
    public Applied<R> apply(long offset, long timeMs, C command) {
        return machine.apply(offset, timeMs, command);
    }

    @Override
    public void onNewTerm() {
        machine.onNewTerm();
    }

    @Override
    public void publish(long appliedOffset) {
        machine.publish(appliedOffset);
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        machine.snapshot(sink);
    }

    @Override
    public @Nullable FrozenState frozenState() {
        return machine.frozenState();
    }

    @Override
    public void restore(int version, StoredInput section) {
        machine.restore(version, section);
    }

    @Override
    public @Nullable String filesDirectory() {
        return machine.filesDirectory();
    }

    @Override
    public void onSnapshotDurable() {
        machine.onSnapshotDurable();
    }

    @Override
    public int snapshotVersion() {
        return machine.snapshotVersion();
    }

    @Override
    public int writtenVersion() {
        return machine.writtenVersion();
    }

    @Override
    public long digest() {
        return machine.digest();
    }
}
