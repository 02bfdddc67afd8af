package io.mainstay.gateway.http;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The request line and headers of one request, which filters modify in place. Owned by the
/// connection's event loop.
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
    private List<String> earlierPaths = List.of();
    private @Nullable String query;
    private @Nullable PathTokens tokens;
    private @Nullable QueryParameters parameters;
    private Map<String, String> variables = Map.of();
    private double randomValue;
    private @Nullable String host;
    private @Nullable X509Certificate certificate;

    /// @param path the path as received, percent-encoded; starts with `/`
    /// @param query the query as received, without `?`; `null` if there is no `?`
    /// @param client the peer's address
    /// @param secure whether the request arrived over TLS
    /// @param port the local port that it arrived on
    /// @param nowMs the current Unix time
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

    /// Returns the client's verified TLS certificate, or `null` if it presented none.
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

    /// Sets the path, and adds the current one to [#earlierPaths].
    public void rewritePath(String value) {
        if (earlierPaths.isEmpty()) {
            earlierPaths = new ArrayList<>(2);
        }
        if (!earlierPaths.contains(path)) {
            earlierPaths.add(path);
        }
        path(value);
    }

    /// Returns the distinct paths that filters have rewritten, oldest first.
    public List<String> earlierPaths() {
        return earlierPaths;
    }

    public @Nullable String query() {
        return query;
    }

    public void query(@Nullable String value) {
        query = value;
        parameters = null;
    }

    /// Returns the path and query, as written in the request line.
    public String target() {
        return query == null ? path : path + "?" + query;
    }

    /// Returns the path and query as the client sent them, before any filter.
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

    /// Returns the variables captured by path and host patterns.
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

    /// Discards the variables captured for a route that did not match after all.
    public void clearVariables() {
        variables = Map.of();
    }

    /// Returns the random value that selects among weighted routes: 0 to 1, drawn once per request.
    public double randomValue() {
        return randomValue;
    }

    public void randomValue(double value) {
        randomValue = value;
    }

    /// Returns the `Host` header, or "" if there is none.
    public String host() {
        String cached = host;
        if (cached == null) {
            cached = fields.first("host");
            cached = cached == null ? "" : cached;
            host = cached;
        }
        return cached;
    }

    /// Replaces the `Host` header.
    public void host(String value) {
        fields.set("Host", value);
        host = value;
    }
}
