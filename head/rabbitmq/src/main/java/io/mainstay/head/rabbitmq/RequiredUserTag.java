package io.mainstay.head.rabbitmq;

/// The user tag that a route requires. Virtual host permissions are checked separately.
enum RequiredUserTag {
    /// Any authenticated user.
    NONE(""),
    MANAGEMENT("Not management user"),
    MONITORING("Not monitor user"),
    /// Like [#MONITORING], but also met by a user that is bound to namespaces.
    MONITORING_TOTALS("Not monitor user"),
    POLICYMAKER("User not authorised to access object"),
    ADMINISTRATOR("Not administrator user");

    private final String denialMessage;

    RequiredUserTag(String denialMessage) {
        this.denialMessage = denialMessage;
    }

    boolean isMetBy(ManagementUser caller) {
        return switch (this) {
            case NONE -> true;
            case MANAGEMENT -> caller.hasManagementAccess();
            case MONITORING -> caller.isMonitor();
            case MONITORING_TOTALS -> caller.canMonitorTotals();
            case POLICYMAKER -> caller.isPolicymaker();
            case ADMINISTRATOR -> caller.isAdministrator();
        };
    }

    /// Returns RabbitMQ's error message. A user without any management access gets the message for
    /// that.
    String denialMessage(ManagementUser caller) {
        return caller.hasManagementAccess() ? denialMessage : MANAGEMENT.denialMessage;
    }
}
