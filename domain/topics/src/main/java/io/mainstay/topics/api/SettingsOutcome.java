package io.mainstay.topics.api;

/// The outcome of a change to ACLs, quotas or the settings of a group.
public sealed interface SettingsOutcome {

    /// The change is durable, and visible on this node.
    SettingsOutcome DONE = new Done();

    /// Says why the change failed; empty if it is done.
    String message();

    /// See [#DONE].
    record Done() implements SettingsOutcome {
        @Override
        public String message() {
            return "";
        }
    }

    /// The change is invalid or exceeds a limit. It was not applied, and a retry will not help.
    record Invalid(String message) implements SettingsOutcome {}

    /// The change was not applied; a retry may succeed.
    record Unavailable(String message) implements SettingsOutcome {}

    /// The change may or may not have been applied.
    record Unknown(String message) implements SettingsOutcome {}
}
