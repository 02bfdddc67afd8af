package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// A filter that transforms response bodies, which are fully buffered for it.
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

    /// Returns whether the filter applies to the body of this response, based on its headers.
    boolean appliesTo(GatewayResponse response);

    /// Returns the body for the client, or `null` if the body does not match its declared content
    /// type.
    byte @Nullable [] transform(FilterContext context, HeaderFields headers, byte[] body);
}
