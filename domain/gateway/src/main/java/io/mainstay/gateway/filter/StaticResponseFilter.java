package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.HttpStatuses;
import io.mainstay.gateway.plan.Clause;

import java.nio.charset.StandardCharsets;

/// The `Respond` filter: the gateway sends a fixed response that is configured in the route. Spring
/// Cloud Gateway has no such filter and uses a controller instead.
public record StaticResponseFilter(int status, String type, byte[] body) implements RouteFilter {

    static StaticResponseFilter of(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "status", "body", "contentType");
        String text = args.text("status", "200");
        int status = HttpStatuses.parse(text).orElse(0);
        if (status < 200) {
            throw args.invalid("status", text, "200 to 599, or a name such as NOT_FOUND");
        }
        String body = args.text("body", "");
        String defaultType =
                body.startsWith("{") || body.startsWith("[")
                        ? "application/json"
                        : "text/plain;charset=UTF-8";
        String type = args.text("contentType", defaultType);
        args.rejectUnknown();
        return new StaticResponseFilter(status, type, body.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public DirectResponse before(FilterContext context) {
        DirectResponse response = new DirectResponse(status, new HeaderFields(), body);
        return body.length == 0 ? response : response.withHeader("Content-Type", type);
    }
}
