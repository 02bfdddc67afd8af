package io.mainstay.head.rabbitmq;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.MessagingError;

/// Maps domain outcomes to the error responses of RabbitMQ's management API. This is the only such
/// mapping.
final class RabbitErrorMapper {

    private RabbitErrorMapper() {}

    static <T> T requireDone(Result<T> outcome) throws ManagementApiException {
        return switch (outcome) {
            case Result.Applied(T value) -> value;
            case Result.Rejected(var reason, String message) -> throw toException(reason, message);
            case Result.Unknown(String message) ->
                    throw ManagementApiException.unavailable(message);
        };
    }

    static ManagementApiException toException(Result.Reason reason, String message) {
        if (!(reason instanceof MessagingError error)) {
            return switch (reason.kind()) {
                case NOT_FOUND -> ManagementApiException.notFound();
                case INVALID, CONFLICT, LIMIT -> ManagementApiException.badRequest(message);
                case UNAVAILABLE -> ManagementApiException.unavailable(message);
            };
        }
        return switch (error) {
            case NOT_FOUND -> ManagementApiException.notFound(message);
            case PRECONDITION_FAILED, COMMAND_INVALID -> ManagementApiException.badRequest(message);
            case ACCESS_REFUSED ->
                    ManagementApiException.notAuthorised("Access refused: " + message);
            case RESOURCE_LOCKED ->
                    ManagementApiException.badRequest("405 RESOURCE_LOCKED - " + message);
            case INACCESSIBLE, UNAVAILABLE -> ManagementApiException.unavailable(message);
        };
    }
}
