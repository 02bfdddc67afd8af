package io.mainstay.kernel.group.payload;

/// The next step of journal compaction, found by examining the oldest records that hold payloads:
/// the records were released, their payloads must be copied, or nothing can be done yet.
public sealed interface RelocationStep {
    RelocationStep NOT_NOW = new NotNow();
    RelocationStep RELEASED = new Released();

    /// Nothing can be done yet.
    record NotNow() implements RelocationStep {}

    /// The records had no live payloads and were released.
    record Released() implements RelocationStep {}

    record Copy(PayloadRelocation relocation) implements RelocationStep {}
}
