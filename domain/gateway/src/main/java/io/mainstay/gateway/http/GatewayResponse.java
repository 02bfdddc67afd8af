package io.mainstay.gateway.http;

/// The status and headers of one response, which filters modify in place.
public final class GatewayResponse {

    private final HeaderFields fields;
    private int status;

    public GatewayResponse(int status, HeaderFields fields) {
        this.status = status;
        this.fields = fields;
    }

    public int status() {
        return status;
    }

    public void status(int value) {
        status = value;
    }

    public HeaderFields fields() {
        return fields;
    }

    /// Returns whether a response with this status never has a body.
    public static boolean isBodiless(int status) {
        return status < 200 || status == 204 || status == 304;
    }
}
