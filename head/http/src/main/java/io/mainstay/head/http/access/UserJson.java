package io.mainstay.head.http.access;

import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserInfo;

import java.util.List;

/// A user, without secrets.
record UserJson(
        String name,
        Role role,
        List<String> namespaces,
        String home,
        List<String> tokens,
        long createdMs,
        long changedMs) {

    static UserJson of(UserInfo user) {
        return new UserJson(
                user.name(),
                user.role(),
                user.namespaces(),
                user.home(),
                user.tokens(),
                user.createdMs(),
                user.changedMs());
    }
}
