package io.mainstay.kernel.group;

import io.mainstay.common.Check;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// Commands that enter a group's log together, with one completion for all of them.
///
/// Made by one thread, typically once per event-loop turn and group, then given to [RaftGroup#propose] and not touched
/// again. At most [#MAX_BYTES] of commands; a larger command is a proposal of its own, see [LargeCommands].
public final class Proposal {

    /// Bytes of all commands with their headers: 1 MiB.
    public static final int MAX_BYTES = 1 << 20;

    /// Bytes of a buffer that holds any proposal.
    public static final int MAX_BUFFER_BYTES = LogEntryCodec.HEADER_BYTES + MAX_BYTES;

    /// Bytes in front of all commands.
    public static final int ENTRY_HEADER_BYTES = LogEntryCodec.HEADER_BYTES;

    /// Bytes in front of each command: length (4), machine (1), version (1).
    public static final int COMMAND_HEADER_BYTES = 6;

    private Durability durability;
    private final Completion completion;

    /// Commands behind the room for the entry's header.
    private ByteBuffer commands;

    private int count;

    /// The highest of its commands.
    private int level;

    /// The raft id of the member at which it was submitted, and the number that it has there; both 0 if it stays where it was made.
    private int origin;

    private long number;

    /// The only term in which it may be appended, or -1.
    private int requiredTerm = -1;

    /// Of a large command, whose head is the only command here.
    private @Nullable LargePayload payload;

    public Proposal(Durability durability, Completion completion) {
        this(durability, completion, 1024);
    }

    /// @param expectedBytes of all commands: what is right spares copies
    public Proposal(Durability durability, Completion completion, int expectedBytes) {
        this.durability = durability;
        this.completion = completion;
        this.commands =
                ByteBuffer.allocate(
                                LogEntryCodec.HEADER_BYTES
                                        + Math.min(MAX_BYTES, Math.max(64, expectedBytes)))
                        .position(LogEntryCodec.HEADER_BYTES);
    }

    /// A proposal that is written into a buffer which belongs to the caller again when the proposal
    /// is applied, or with [#moveTo].
    ///
    /// @param buffer of [#MAX_BUFFER_BYTES] at most; whatever is in it is overwritten
    public Proposal(Durability durability, Completion completion, ByteBuffer buffer) {
        Check.that(buffer.capacity() <= MAX_BUFFER_BYTES, "a proposal buffer of %d bytes exceeds the limit", buffer.capacity());
        this.durability = durability;
        this.completion = completion;
        this.commands = buffer.clear().position(LogEntryCodec.HEADER_BYTES);
    }

    /// One large command, which is applied as a whole or not at all.
    static Proposal large(
            Completion completion,
            MachineId machine,
            int version,
            ByteBuffer head,
            LargePayload payload) {
        Check.that(
                head.remaining() <= LargeCommands.MAX_HEAD_BYTES
                        && payload.length() > 0
                        && payload.length() <= LargeCommands.MAX_BYTES,
                "invalid large command: head of %d bytes, payload of %d bytes",
                head.remaining(),
                payload.length());
        Proposal large = new Proposal(Durability.QUORUM_FSYNC, completion, head.remaining());
        large.add(machine, version, head);
        large.level = Math.max(large.level, LargeCommands.LEVEL);
        large.payload = payload;
        return large;
    }

    @Nullable LargePayload payload() {
        return payload;
    }

    /// True if a command of `bytes` goes into the present buffer.
    public boolean hasCapacity(int bytes) {
        return commands.remaining() >= COMMAND_HEADER_BYTES + bytes;
    }

    /// Goes on in a larger buffer; the one before belongs to the caller again.
    public void moveTo(ByteBuffer buffer) {
        commands = buffer.clear().put(commands.flip());
    }

    /// Its memory, for another proposal once this one is applied.
    ByteBuffer buffer() {
        return commands.duplicate();
    }

    /// True if a command of `bytes` still fits.
    public boolean fits(int bytes) {
        return payload == null && bytes() + COMMAND_HEADER_BYTES + bytes <= MAX_BYTES;
    }

    /// Adds a command and returns its index among the outcomes. The bytes are copied.
    ///
    /// @param version the [FormatLevel] at which the command's form appeared
    public int add(MachineId machine, int version, ByteBuffer command) {
        int bytes = command.remaining();
        Check.that(fits(bytes), "a proposal of %d bytes has no room for %d more", bytes(), bytes);
        Check.that(version >= 0 && version <= 255, "command version %d is not between 0 and 255", version);
        level = Math.max(level, Math.max(version, machine.since()));
        reserve(COMMAND_HEADER_BYTES + bytes);
        commands.putInt(bytes)
                .put((byte) machine.number())
                .put((byte) version)
                .put(command.duplicate());
        return count++;
    }

    /// Adds a command of `bytes` and returns where its owner has to write it before anything else is called here: spares a copy.
    public ByteBuffer addInPlace(MachineId machine, int version, int bytes) {
        Check.that(fits(bytes), "a proposal of %d bytes has no room for %d more", bytes(), bytes);
        Check.that(version >= 0 && version <= 255, "command version %d is not between 0 and 255", version);
        level = Math.max(level, Math.max(version, machine.since()));
        reserve(COMMAND_HEADER_BYTES + bytes);
        commands.putInt(bytes).put((byte) machine.number()).put((byte) version);
        ByteBuffer target = commands.slice(commands.position(), bytes);
        commands.position(commands.position() + bytes);
        count++;
        return target;
    }

    /// Bytes of the commands so far, with their headers.
    public int bytes() {
        return commands.position() - LogEntryCodec.HEADER_BYTES;
    }

    private void reserve(int bytes) {
        if (commands.remaining() < bytes) {
            int capacity = Math.max(commands.capacity() * 2, commands.position() + bytes);
            ByteBuffer larger =
                    ByteBuffer.allocate(Math.min(capacity, LogEntryCodec.HEADER_BYTES + MAX_BYTES));
            commands = larger.put(commands.flip());
        }
    }

    public int count() {
        return count;
    }

    /// The [FormatLevel] that a member needs to read all commands.
    int level() {
        return level;
    }

    public Durability durability() {
        return durability;
    }

    /// Asks for another level than at first.
    public void durability(Durability newDurability) {
        durability = newDurability;
    }

    public Completion completion() {
        return completion;
    }

    /// The same commands, to be appended in one term only and found again in the log by whoever submitted them.
    Proposal forwarded(int from, long proposalNumber, int term, Completion callback) {
        Proposal copy = new Proposal(durability, callback, 0);
        copy.commands = commands;
        copy.count = count;
        copy.level = level;
        copy.origin = from;
        copy.number = proposalNumber;
        copy.requiredTerm = term;
        copy.payload = payload;
        return copy;
    }

    /// What another member submitted.
    static Proposal forwarded(
            int from,
            RaftFrame.ForwardedProposal sent,
            @Nullable LargePayload payload,
            int term,
            Completion callback) {
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, callback, 0);
        int bytes = sent.commands().remaining();
        proposal.commands =
                ByteBuffer.allocate(LogEntryCodec.HEADER_BYTES + bytes)
                        .position(LogEntryCodec.HEADER_BYTES)
                        .put(sent.commands());
        proposal.count = sent.count();
        proposal.level = sent.level();
        proposal.origin = from;
        proposal.number = sent.number();
        proposal.requiredTerm = term;
        proposal.payload = payload;
        return proposal;
    }

    /// The commands as they stand in an entry behind its header.
    public ByteBuffer commands() {
        return commands.slice(LogEntryCodec.HEADER_BYTES, bytes());
    }

    /// Binds a [proposed][RaftGroup#propose] entry to one term: it is rejected in any other. For
    /// commands that a leader derives from its memory, which a later term makes stale.
    public void onlyInTerm(int term) {
        requiredTerm = term;
    }

    /// Whether it may be appended in that term.
    boolean isAllowedInTerm(int term) {
        return requiredTerm < 0 || requiredTerm == term;
    }

    /// The entry, whose header is written into the room in front of the commands: they are not copied.
    ByteBuffer toEntry(long timeMs) {
        if (payload == null) {
            LogEntryCodec.writeHeader(commands, timeMs, count, origin, number);
        } else {
            LogEntryCodec.writeLastHeader(commands, timeMs, payload, origin, number);
        }
        return commands.duplicate().flip();
    }

    /// Told once what became of a proposal.
    @FunctionalInterface
    public interface Completion {
        /// Called on the group's apply or driver thread: hand over to your own thread, do not work here. With `APPLIED` the views
        /// already show the commands.
        void onComplete(ProposalOutcome outcome);
    }
}
