package io.mainstay.access.api;

import java.util.List;

/// Maps between RabbitMQ's user tags and roles. A user created through RabbitMQ's management API
/// has tags and a role derived from them. A user created through the admin API has a role and tags
/// derived from it.
public final class UserTags {

    public static final String ADMINISTRATOR = "administrator";
    public static final String MONITORING = "monitoring";
    public static final String POLICYMAKER = "policymaker";
    public static final String MANAGEMENT = "management";

    /// Allows publishing as another user. Does not affect the role.
    public static final String IMPERSONATOR = "impersonator";

    private UserTags() {}

    /// Returns the role that corresponds to these tags, unless they are [#isConfinedToVhosts] or [#isMonitoring]. Only
    /// the four management tags count. Stored commands depend on this mapping.
    public static Role role(List<String> tags) {
        if (tags.contains(ADMINISTRATOR)) {
            return Role.ADMIN;
        }
        return tags.contains(MONITORING) || tags.contains(POLICYMAKER) || tags.contains(MANAGEMENT)
                ? Role.VIEWER
                : Role.CLIENT;
    }

    /// Returns whether the tags give access to the management API, but only to the user's own
    /// virtual hosts. Such a user is created as a CLIENT. Releases before 0.3.0 made it a VIEWER.
    public static boolean isConfinedToVhosts(List<String> tags) {
        return role(tags) == Role.VIEWER && !tags.contains(MONITORING);
    }

    /// Returns whether the tags show everything but messages and users. Such a user is created as a MONITOR. Releases before 0.5.0 made it a VIEWER.
    public static boolean isMonitoring(List<String> tags) {
        return role(tags) == Role.VIEWER && tags.contains(MONITORING);
    }

    /// Returns the tags that a role implies.
    public static List<String> of(Role role) {
        return switch (role) {
            case ADMIN -> List.of(ADMINISTRATOR);
            case OPERATOR -> List.of(MONITORING, POLICYMAKER);
            case VIEWER, MONITOR -> List.of(MONITORING);
            case SERVICE, CLIENT -> List.of();
        };
    }

    /// Returns the explicit tags if there are any, otherwise the tags that the role implies.
    public static List<String> of(Role role, List<String> explicitTags) {
        return explicitTags.isEmpty() ? of(role) : explicitTags;
    }
}
