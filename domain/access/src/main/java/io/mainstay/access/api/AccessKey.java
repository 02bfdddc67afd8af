package io.mainstay.access.api;

/// A credential with which RocketMQ clients sign their requests. It has the permissions of its user.
///
/// @param id unique in the cluster
/// @param secret stored readable, because a signature cannot be verified with a hash of it
/// @param changedMs Unix time at which the secret was set
public record AccessKey(String id, String user, String secret, long changedMs) {

    public static final int MAX_KEYS = 10_000;

    /// RocketMQ's own minimum, so that existing keys can be imported.
    public static final int MIN_SECRET_LENGTH = 7;

    /// Omits the secret.
    @Override
    public String toString() {
        return id + " of " + user;
    }
}
