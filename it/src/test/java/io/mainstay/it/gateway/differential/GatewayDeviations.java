package io.mainstay.it.gateway.differential;

/// Where ours is meant to differ, and why. The guide of the gateway has the same list.
final class GatewayDeviations {

    private GatewayDeviations() {}

    /// Empty: the difference is not meant.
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
