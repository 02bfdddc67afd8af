package io.mainstay.kernel.group;

import io.mainstay.common.StoredInput;

import java.nio.ByteBuffer;

/// A test state machine that counts its commands and keeps an order-sensitive digest of them.
public final class ProbeMachine implements StateMachine<Long, Long> {

    public final FaultInjector faultInjector = new FaultInjector(() -> {});
    private long count;
    private long digest;
    private long lastTimeMs;
    public volatile long published = -1;
    public volatile long publishedCount;

    /// The checksum of the last command if it was a large one.
    volatile long largeCommandChecksum;

    /// Padding bytes that are added to each snapshot.
    public int snapshotPadding;

    @Override
    public MachineId id() {
        return MachineId.PROBE;
    }

    /// The highest format level that it supports.
    int supportedLevel = FormatLevel.NEWEST;

    @Override
    public Long decode(int version, ByteBuffer command) {
        if (version > supportedLevel) {
            throw new NewerFormatException(version);
        }
        largeCommandChecksum =
                command.remaining() > Proposal.MAX_BYTES ? CheckedMachine.idOf(command) : 0;
        return command.getLong();
    }

    /// All commands except negative values are cheap.
    @Override
    public boolean isCheapToApply(ByteBuffer command) {
        return command.getLong(command.position()) >= 0;
    }

    @Override
    public Applied<Long> apply(long offset, long timeMs, Long command) {
        if (command == Long.MIN_VALUE) {
            throw new IllegalStateException("a command that breaks the machine");
        }
        if (timeMs < lastTimeMs) {
            throw new IllegalStateException("time went back");
        }
        lastTimeMs = timeMs;
        count++;
        digest = digest * 31 + command;
        faultInjector.throwIfArmed(FaultInjector.Part.APPLY);
        return Applied.of(count);
    }

    @Override
    public void publish(long appliedOffset) {
        faultInjector.throwIfArmed(FaultInjector.Part.PUBLISH);
        published = appliedOffset;
        publishedCount = count;
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        faultInjector.throwIfArmed(FaultInjector.Part.SNAPSHOT);
        sink.write(
                ByteBuffer.allocate(24 + snapshotPadding)
                        .putLong(count)
                        .putLong(digest)
                        .putLong(lastTimeMs)
                        .clear());
    }

    @Override
    public void restore(int version, StoredInput section) {
        faultInjector.throwIfArmed(FaultInjector.Part.RESTORE);
        count = section.getLong();
        digest = section.getLong();
        lastTimeMs = section.getLong();
    }

    @Override
    public int snapshotVersion() {
        return 1;
    }

    @Override
    public long digest() {
        return digest + count;
    }
}
