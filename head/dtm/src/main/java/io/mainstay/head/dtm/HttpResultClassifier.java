package io.mainstay.head.dtm;

import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;

/// Maps a branch's HTTP response to a call result.
///
/// Status 425 or `ONGOING` in the body means in progress. Status 409 or `FAILURE` in the body means
/// failure. Any other 2xx status except 202 means success. Everything else is an unknown result.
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
        // The keyword may come after the part of the body that is shown.
        String keyword =
                body.hasOngoing() ? " with ONGOING" : body.hasFailure() ? " with FAILURE" : "";
        return "responded with HTTP " + status + keyword + (line.isEmpty() ? "" : ": " + line);
    }
}
