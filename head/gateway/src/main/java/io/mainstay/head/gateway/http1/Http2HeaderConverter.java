package io.mainstay.head.gateway.http1;

import io.mainstay.gateway.http.HeaderFields;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Converts headers to and from HTTP/2, which has lower-case names and carries the HTTP/1.1 start
/// line in pseudo-headers.
public final class Http2HeaderConverter {

    private Http2HeaderConverter() {}

    public static Http2Headers convert(HeaderFields fields) {
        Http2Headers headers = new DefaultHttp2Headers(false, fields.size() + 4);
        fields.forEach((name, value) -> headers.add(name.toLowerCase(Locale.ROOT), value));
        return headers;
    }

    /// Drops the pseudo-headers, and joins split `cookie` headers into one, as HTTP/1.1 requires.
    public static HeaderFields convert(Http2Headers headers) {
        HeaderFields fields = new HeaderFields();
        List<String> cookies = new ArrayList<>();
        headers.forEach(
                field -> {
                    String name = field.getKey().toString();
                    if (name.equals("cookie")) {
                        cookies.add(field.getValue().toString());
                    } else if (!name.startsWith(":")) {
                        fields.add(name, field.getValue().toString());
                    }
                });
        if (!cookies.isEmpty()) {
            fields.add("cookie", String.join("; ", cookies));
        }
        return fields;
    }
}
