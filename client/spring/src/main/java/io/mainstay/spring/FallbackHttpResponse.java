package io.mainstay.spring;

import io.mainstay.client.call.CallPolicy;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/// The fixed HTTP response that a service's gateway route configures as its fallback. Returned when
/// the call to the service fails.
final class FallbackHttpResponse implements ClientHttpResponse {

    private final CallPolicy.Fallback fallback;
    private final HttpHeaders headers = new HttpHeaders();
    private final InputStream body;

    FallbackHttpResponse(CallPolicy.Fallback fallback) {
        byte[] bytes = fallback.body().getBytes(StandardCharsets.UTF_8);
        this.fallback = fallback;
        this.body = new ByteArrayInputStream(bytes);
        headers.set("Content-Type", fallback.type());
        headers.setContentLength(bytes.length);
    }

    @Override
    public HttpStatusCode getStatusCode() {
        return HttpStatusCode.valueOf(fallback.status());
    }

    @Override
    public String getStatusText() {
        return "";
    }

    @Override
    public HttpHeaders getHeaders() {
        return headers;
    }

    @Override
    public InputStream getBody() {
        return body;
    }

    @Override
    public void close() {
        // Nothing to close.
    }
}
