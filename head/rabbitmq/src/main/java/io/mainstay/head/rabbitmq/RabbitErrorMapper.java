package io.mainstay.head.rabbitmq;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.TopologyOutcome;

/// Maps domain outcomes to the error responses of RabbitMQ's management API. This is the only such
/// mapping.
final class RabbitErrorMapper {

    private RabbitErrorMapper() {}

    static TopologyOutcome.Done requireDone(TopologyOutcome outcome) throws ManagementApiException {
        return switch (outcome) {
            case TopologyOutcome.Done done -> done;
            case TopologyOutcome.Rejected(TopologyOutcome.Reason reason, String message) ->
                    throw toException(reason, message);
            case TopologyOutcome.Unknown(String message) ->
                    throw ManagementApiException.unavailable(message);
        };
    }

    static ManagementApiException toException(TopologyOutcome.Reason reason, String message) {
        return switch (reason) {
            case NOT_FOUND -> ManagementApiException.notFound(message);
            case PRECONDITION_FAILED, COMMAND_INVALID -> ManagementApiException.badRequest(message);
            case ACCESS_REFUSED ->
                    ManagementApiException.notAuthorised("Access refused: " + message);
            case RESOURCE_LOCKED ->
                    ManagementApiException.badRequest("405 RESOURCE_LOCKED - " + message);
            case INACCESSIBLE, UNAVAILABLE -> ManagementApiException.unavailable(message);
        };
    }

    static void requireDone(Result<Long> outcome) throws ManagementApiException {
        switch (outcome) {
            case Result.Applied<Long> done -> {}

            case Result.Rejected(Result.Reason reason, String why) ->
                    throw switch (reason.kind()) {
                        case NOT_FOUND -> ManagementApiException.notFound();
                        case INVALID, CONFLICT, LIMIT -> ManagementApiException.badRequest(why);
                        case UNAVAILABLE -> ManagementApiException.unavailable(why);
                    };
            case Result.Unknown(String why) -> throw ManagementApiException.unavailable(why);
        }
    }
}
