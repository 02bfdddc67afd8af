package io.mainstay.head.rabbitmq;

/// What a call needs of its caller's tags; what it needs in a virtual host comes beside that.
enum RequiredUserTag {
    /// Nothing: who may enter at all.
    NONE(""),
    MANAGEMENT("Not management user"),
    MONITORING("Not monitor user"),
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
            case POLICYMAKER -> caller.isPolicymaker();
            case ADMINISTRATOR -> caller.isAdministrator();
        };
    }

    /// RabbitMQ's sentence; whoever may not enter at all is told that.
    String denialMessage(ManagementUser caller) {
        return caller.hasManagementAccess() ? denialMessage : MANAGEMENT.denialMessage;
    }
}
