package io.mainstay.keyspace.api;

/// A property of a command.
public enum CommandFlag {
    /// May change data.
    WRITE,
    /// May use more memory, and is therefore rejected at the memory limit.
    DENY_OOM,
    /// Goes through the log although it is not a write, such as PUBLISH.
    REPLICATED,
    /// Its cost depends on its arguments, and at most logarithmically on the number of elements.
    FAST,
    /// May return a [BlockingWait].
    BLOCKING,
    /// Rejected inside a script.
    NO_SCRIPT,
    /// Reads or changes keys that it does not name, such as SCAN and FLUSHDB.
    ALL_KEYS,
    /// May reach databases other than the selected one.
    OTHER_DATABASES,
    /// Publishes to the channel in its first argument.
    PUBSUB
}
