package io.mainstay.head.kafka;

import io.netty.util.concurrent.EventExecutor;

import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// One Kafka request, with the callback that sends its response.
///
/// @param context the request header and the client's identity
/// @param version the API version of the response
/// @param loop the connection's event loop
/// @param respond called once, on any thread; a `null` argument means that there is no response
record KafkaCall(
        RequestContext context,
        AbstractRequest request,
        short version,
        KafkaClientState caller,
        EventExecutor loop,
        Consumer<@Nullable ApiMessage> respond) {

    /// Returns the request's data.
    ///
    /// @param type the data class for the request's API key
    <T extends ApiMessage> T data(Class<T> type) {
        return type.cast(request.data());
    }

    void respond(@Nullable ApiMessage message) {
        respond.accept(message);
    }

    /// Responds with an error, in the field where this response type carries it.
    void reject(Throwable error) {
        AbstractResponse response = request.getErrorResponse(error);
        // A produce request with acks=0 has no response.
        respond.accept(response == null ? null : response.data());
    }
}
