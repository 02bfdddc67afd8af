package io.mainstay.server.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;

import io.mainstay.head.base.jwt.JwksCache;
import io.mainstay.head.web.GuardedDownloader;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.util.Objects;

/// Finds the endpoints of the OpenID provider, and sends requests to them. Blocks. Thread-safe.
final class OpenIdEndpoints implements JwksCache.Downloader {
    private final String issuer;
    private final URI discovery;
    private final GuardedDownloader http;
    private volatile @Nullable OIDCProviderMetadata metadata;

    OpenIdEndpoints(String issuer, GuardedDownloader http) {
        this.issuer = issuer;
        this.discovery =
                URI.create(issuer.replaceAll("/$", "") + "/.well-known/openid-configuration");
        this.http = http;
    }

    OIDCProviderMetadata metadata() throws IOException {
        return metadata instanceof OIDCProviderMetadata known ? known : discover();
    }

    /// Downloads the provider's configuration again.
    OIDCProviderMetadata discover() throws IOException {
        OIDCProviderMetadata found;
        try {
            found = OIDCProviderMetadata.parse(new String(download(discovery, true), UTF_8));
        } catch (ParseException | IOException failure) {
            throw new IOException(discovery + ": " + failure.getMessage(), failure);
        }
        if (!found.getIssuer().getValue().equals(issuer)) {
            throw new IOException(
                    "oidc.issuer is %s, but the provider calls itself %s"
                            .formatted(issuer, found.getIssuer()));
        }
        metadata = found;
        return found;
    }

    @Override
    public byte[] download(URI url, boolean configured) throws IOException {
        return http.download(requireSecure(url), configured);
    }

    static URI requireSecure(@Nullable URI url) throws IOException {
        if (url == null || !IdentitySettings.isSecure(url)) {
            throw new IOException("the provider's endpoint is not an https:// URL: " + url);
        }
        return url;
    }

    HTTPResponse send(HTTPRequest request) throws IOException {
        URI url = requireSecure(request.getURI());
        GuardedDownloader.Response received =
                http.exchange(
                        request.getMethod().name(),
                        url,
                        request.getHeaderMap(),
                        Objects.requireNonNullElse(request.getBody(), ""),
                        url.getHost().equals(discovery.getHost())
                                || JwksCache.isLoopback(discovery));
        if (received.status() >= 500 || received.status() == 429) {
            throw new IOException(url + " responded with status " + received.status());
        }
        HTTPResponse response = new HTTPResponse(received.status());
        response.setHeader("Content-Type", received.contentType());
        response.setBody(received.body().toString(UTF_8));
        return response;
    }
}
