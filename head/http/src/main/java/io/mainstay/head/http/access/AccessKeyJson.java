package io.mainstay.head.http.access;

import io.mainstay.access.api.AccessKey;

/// An access key, without its secret.
///
/// @param changedMs the Unix time at which the secret was set
record AccessKeyJson(String id, String user, long changedMs) {

    static AccessKeyJson of(AccessKey key) {
        return new AccessKeyJson(key.id(), key.user(), key.changedMs());
    }
}
