package io.mainstay.it.gateway.differential;

/// The intended differences from Spring Cloud Gateway, with their reasons. The gateway guide has
/// the same list.
final class GatewayDeviations {

    private GatewayDeviations() {}

    /// Returns the reason for an intended difference, or an empty string if it is not intended.
    static String reason(RawHttpRequest request, String expected, String got) {
        boolean fails = expected.startsWith("service: not asked\nclient: 500");
        if (fails
                && request.route().startsWith("AddRequestParameter")
                && !got.startsWith("service: not asked")) {
            return "a value that must be encoded is encoded, and no reason for 500";
        }
        if (request.route().startsWith("SetRequestUri")
                && request.head().contains("%")
                && got.contains(" /uri/")) {
            return "a value that must be encoded is encoded; theirs leaves the address as it was";
        }
        if (request.route().startsWith("RequestSize") && got.contains("client: 413")) {
            return "the short form's argument counts; theirs has no short form and says nothing";
        }
        return "";
    }
}
