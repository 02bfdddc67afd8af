package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.GatewayResponse;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// A filter that changes the bodies of answers, which are read as a whole for it.
public interface ResponseBodyFilter extends RouteFilter {

    /// Requests the whole body, uncompressed. A byte range could split what the filter removes;
    /// ranges of other units, such as `items`, select a page that is a complete document.
    @Override
    default @Nullable DirectResponse before(FilterContext context) {
        HeaderFields fields = context.request().fields();
        fields.remove("accept-encoding");
        if (fields.all("range").stream()
                .anyMatch(range -> range.toLowerCase(Locale.ROOT).contains("bytes"))) {
            fields.remove("range");
            fields.remove("if-range");
        }
        return null;
    }

    /// Whether it changes the body behind that head.
    boolean appliesTo(GatewayResponse response);

    /// The body as the client gets it; `null`: it is not what its head says.
    byte @Nullable [] transform(FilterContext context, byte[] body);
}
