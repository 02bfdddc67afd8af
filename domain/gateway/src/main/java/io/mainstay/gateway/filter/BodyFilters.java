package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// Creates the declarative filters that edit bodies. See [BodyEdit#of].
final class BodyFilters {

    /// The maximum size of an edited request body. The request waits until its body is fully
    /// buffered.
    private static final int MAX_REQUEST_BODY_BYTES = 1 << 20;

    private BodyFilters() {}

    static RouteFilter of(Clause clause) throws BadClauseException {
        BodyEdit edit = BodyEdit.of(clause);
        return clause.name().contains("Request")
                ? new RequestEditFilter(edit)
                : new ResponseEditFilter(edit);
    }

    private record RequestEditFilter(BodyEdit edit) implements RouteFilter {

        @Override
        public @Nullable DirectResponse before(FilterContext context) {
            if (!context.body().isExpected() || !edit.appliesTo(context.request().fields())) {
                return null;
            }
            // Forwarded unchanged, it would keep the fields that the route removes or overwrites.
            if (BodyEdit.isEncoded(context.request().fields())) {
                return DirectResponse.error(
                        415,
                        "bad-body",
                        "This route edits request bodies: send the body without Content-Encoding",
                        context.routeId());
            }
            CompletableFuture<byte @Nullable []> body =
                    context.body().bytes(MAX_REQUEST_BODY_BYTES);
            if (!body.isDone()) {
                context.await(body);
                return null;
            }
            byte[] bytes = body.join();
            if (bytes == null) {
                return DirectResponse.error(
                        413,
                        "body-too-large",
                        "Request body too large: this route edits bodies of up to "
                                + MAX_REQUEST_BODY_BYTES
                                + " bytes",
                        context.routeId());
            }
            byte[] edited = edit.apply(context, context.request().fields(), bytes);
            if (edited == null) {
                return DirectResponse.error(
                        400,
                        "bad-body",
                        "The request body does not match its Content-Type: invalid JSON, or text in another charset",
                        context.routeId());
            }
            context.body().replace(edited);
            return null;
        }
    }

    private record ResponseEditFilter(BodyEdit edit) implements ResponseBodyFilter {

        @Override
        public boolean appliesTo(GatewayResponse response) {
            return edit.appliesTo(response.fields());
        }

        @Override
        public byte @Nullable [] transform(
                FilterContext context, HeaderFields headers, byte[] body) {
            return edit.apply(context, headers, body);
        }
    }
}
