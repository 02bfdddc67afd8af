package io.mainstay.gateway.http;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.Map;

/// The head of one request, as it came and then as filters change it. Owned by its connection's event loop.
public final class GatewayRequest {

    private final String method;
    private final HeaderFields fields;
    private final InetSocketAddress client;
    private final boolean secure;
    private final int port;
    private final long nowMs;
    private final String originalPath;
    private final @Nullable String originalQuery;
    private String path;
    private @Nullable String query;
    private @Nullable PathTokens tokens;
    private @Nullable QueryParameters parameters;
    private Map<String, String> variables = Map.of();
    private double randomValue;
    private @Nullable String host;
    private @Nullable X509Certificate certificate;

    /// @param path as it came, percent-encoded; begins with `/`
    /// @param query as it came, without `?`; `null` if there is no `?`
    /// @param client who sent it
    /// @param secure whether it came over TLS
    /// @param port that it came to
    /// @param nowMs Unix time
    public GatewayRequest(
            String method,
            String path,
            @Nullable String query,
            HeaderFields fields,
            InetSocketAddress client,
            boolean secure,
            int port,
            long nowMs) {
        this.method = method;
        this.originalPath = path;
        this.originalQuery = query;
        this.path = path;
        this.query = query;
        this.fields = fields;
        this.client = client;
        this.secure = secure;
        this.port = port;
        this.nowMs = nowMs;
    }

    public String method() {
        return method;
    }

    public HeaderFields fields() {
        return fields;
    }

    public InetSocketAddress client() {
        return client;
    }

    public boolean secure() {
        return secure;
    }

    public int port() {
        return port;
    }

    /// What the client has proven to be; `null`: it has shown none.
    public @Nullable X509Certificate certificate() {
        return certificate;
    }

    public void certificate(@Nullable X509Certificate presented) {
        certificate = presented;
    }

    public long nowMs() {
        return nowMs;
    }

    public String path() {
        return path;
    }

    public void path(String value) {
        path = value;
        tokens = null;
    }

    public @Nullable String query() {
        return query;
    }

    public void query(@Nullable String value) {
        query = value;
        parameters = null;
    }

    /// Path and query, as they stand on the request line.
    public String target() {
        return query == null ? path : path + "?" + query;
    }

    /// The same as the client sent it, before any filter.
    public String originalTarget() {
        return originalQuery == null ? originalPath : originalPath + "?" + originalQuery;
    }

    public PathTokens tokens() {
        PathTokens cached = tokens;
        if (cached == null) {
            cached = PathTokens.of(path);
            tokens = cached;
        }
        return cached;
    }

    public QueryParameters parameters() {
        QueryParameters cached = parameters;
        if (cached == null) {
            cached = QueryParameters.of(query);
            parameters = cached;
        }
        return cached;
    }

    /// What patterns of path and host have captured.
    public Map<String, String> variables() {
        return variables;
    }

    public void addVariables(Map<String, String> captured) {
        if (!captured.isEmpty()) {
            Map<String, String> all = new LinkedHashMap<>(variables);
            all.putAll(captured);
            variables = all;
        }
    }

    /// Forgets what was captured for a route that did not fit in the end.
    public void clearVariables() {
        variables = Map.of();
    }

    /// What decides among weighted routes: 0 to 1, drawn once for the request.
    public double randomValue() {
        return randomValue;
    }

    public void randomValue(double value) {
        randomValue = value;
    }

    /// What the client called this gateway; empty if it did not say.
    public String host() {
        String cached = host;
        if (cached == null) {
            cached = fields.first("host");
            cached = cached == null ? "" : cached;
            host = cached;
        }
        return cached;
    }

    /// Another value for `Host`.
    public void host(String value) {
        fields.set("Host", value);
        host = value;
    }
}
