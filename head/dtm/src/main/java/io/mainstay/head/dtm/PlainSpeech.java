package io.mainstay.head.dtm;

import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.Mode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/// The transaction in the query, the payload as JSON, `GET` if there is none.
final class PlainSpeech implements Speech {

    @Override
    public Buffer ask(BranchCall call, URI uri, RequestOptions request) throws BadTransException {
        Question question = Question.of(call);
        boolean isEmpty = question.payload().length() == 0;
        request.setMethod(isEmpty && call.mode() != Mode.XA ? HttpMethod.GET : HttpMethod.POST)
                .setURI(path(call, question.op(), uri))
                .putHeader("Content-Type", "application/json");
        return question.payload();
    }

    private static String path(BranchCall call, String op, URI uri) {
        return Speech.path(uri)
                + (uri.getRawQuery() == null ? "?" : "&")
                + ("gid=" + encoded(call.gid()))
                + ("&trans_type=" + DtmNames.of(call.mode()))
                + ("&branch_id=" + encoded(call.branch()))
                + ("&op=" + encoded(op));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public Future<CallResult> answer(HttpClientResponse response) {
        return AnswerText.of(response).map(text -> BranchAnswer.of(response.statusCode(), text));
    }
}
