package io.mainstay.spring;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.support.HttpRequestWrapper;

import java.util.Map;

/// Wraps a request to add headers. The original request's headers are not modified, because another
/// attempt may still use them.
final class ExtraHeadersRequest extends HttpRequestWrapper {

    private final HttpHeaders headers = new HttpHeaders();

    ExtraHeadersRequest(HttpRequest request, Map<String, String> extraHeaders) {
        super(request);
        request.getHeaders().forEach(headers::addAll);
        extraHeaders.forEach(headers::set);
    }

    @Override
    public HttpHeaders getHeaders() {
        return headers;
    }
}
