package io.mainstay.head.dtm;

import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;

/// What a branch's HTTP answer means: 409 or the word `FAILURE` in the body is a failure, 425 or `ONGOING` means that it is at work, success is any other status
/// from 200 to 299 but 202. Everything else is no answer.
final class HttpResultClassifier {

    private static final int ACCEPTED = 202;
    private static final int CONFLICT = 409;
    private static final int TOO_EARLY = 425;

    private HttpResultClassifier() {}

    static CallResult classify(int status, BranchResponseBody body) {
        if (status == TOO_EARLY || body.hasOngoing()) {
            return new CallResult(Kind.ONGOING, describe(status, body));
        }
        if (status == CONFLICT || body.hasFailure()) {
            return new CallResult(Kind.FAILURE, describe(status, body));
        }
        return status >= 200 && status < 300 && status != ACCEPTED
                ? CallResult.SUCCESS
                : CallResult.unknown(describe(status, body));
    }

    private static String describe(int status, BranchResponseBody body) {
        String line = body.text().replaceAll("\\s+", " ").strip();
        // The word may be far behind the part of the body that is shown.
        String keyword =
                body.hasOngoing() ? " with ONGOING" : body.hasFailure() ? " with FAILURE" : "";
        return "responded with HTTP " + status + keyword + (line.isEmpty() ? "" : ": " + line);
    }
}
