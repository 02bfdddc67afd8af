package io.mainstay.head.rabbitmq;

/// A request that gets an error of RabbitMQ's form.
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

    /// What the path names is not there.
    static ManagementApiException notFound() {
        return new ManagementApiException(404, "Object Not Found", "Not Found");
    }

    static ManagementApiException notFound(String reason) {
        return new ManagementApiException(404, "not_found", reason);
    }

    /// RabbitMQ answers 401 also where somebody is known and may not.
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
