package io.mainstay.head.kafka;

import io.netty.util.concurrent.EventExecutor;

import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// One request, and the way back to who sent it.
///
/// @param context what its header says
/// @param version in which it is answered
/// @param loop of its connection
/// @param respond is called once, on any thread; `null`: there is no answer
record KafkaCall(
        RequestContext context,
        AbstractRequest request,
        short version,
        KafkaClientState caller,
        EventExecutor loop,
        Consumer<@Nullable ApiMessage> respond) {

    /// The request's content.
    ///
    /// @param type which its key has; nothing else comes here
    <T extends ApiMessage> T data(Class<T> type) {
        return type.cast(request.data());
    }

    void respond(@Nullable ApiMessage message) {
        respond.accept(message);
    }

    /// Answers with the error in the place where this kind of answer has it.
    void reject(Throwable error) {
        AbstractResponse response = request.getErrorResponse(error);
        // A produce request with acks=0 has none.
        respond.accept(response == null ? null : response.data());
    }
}
