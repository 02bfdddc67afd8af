package io.mainstay.client.balance;

/// The kind of failure of a call.
public enum Failure {
    /// The instance was unreachable or the connection broke. Ejects the instance immediately.
    CONNECTION,
    /// The response was an error or came too late. Several in a row eject the instance.
    RESPONSE
}
