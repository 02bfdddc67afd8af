package io.mainstay.cli.user;

/// The values of `--role`. A role determines a user's permissions.
enum UserRole {
    ADMIN,
    OPERATOR,
    VIEWER,
    SERVICE,
    CLIENT,
    MONITOR
}
