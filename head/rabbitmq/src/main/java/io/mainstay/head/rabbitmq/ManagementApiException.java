package io.mainstay.head.rabbitmq;

/// Rejects a request with an error response in RabbitMQ's format.
final class ManagementApiException extends Exception {

    private static final long serialVersionUID = 1L;

    private final int status;
    private final String error;

    ManagementApiException(int status, String error, String reason) {
        super(reason, null, false, false);
        this.status = status;
        this.error = error;
    }

    static ManagementApiException badRequest(String reason) {
        return new ManagementApiException(400, "bad_request", reason);
    }

    /// The object named in the path does not exist.
    static ManagementApiException notFound() {
        return new ManagementApiException(404, "Object Not Found", "Not Found");
    }

    static ManagementApiException notFound(String reason) {
        return new ManagementApiException(404, "not_found", reason);
    }

    /// RabbitMQ responds with 401 even if the user is authenticated and only lacks permission.
    static ManagementApiException notAuthorised(String reason) {
        return new ManagementApiException(401, "not_authorised", reason);
    }

    static ManagementApiException unavailable(String reason) {
        return new ManagementApiException(503, "unavailable", reason);
    }

    int status() {
        return status;
    }

    String error() {
        return error;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
