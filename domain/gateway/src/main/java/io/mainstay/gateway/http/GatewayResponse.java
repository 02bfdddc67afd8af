package io.mainstay.gateway.http;

/// The head of an answer, as it came and then as filters change it.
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

    /// Whether an answer of that status never has a body.
    public static boolean isBodiless(int status) {
        return status < 200 || status == 204 || status == 304;
    }
}
