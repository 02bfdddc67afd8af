package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/// Identifies a request in the response cache, both as it arrived and as its filters left it.
///
/// Filters may remove the credentials or move a part of the path into a header, so two requests
/// that look the same afterwards may still get different responses.
///
/// Confined to the request's event loop.
public final class CacheKey {

    private final HeaderFields originalHeaders;
    private final StringBuilder address;
    private final StringBuilder callers = new StringBuilder();
    private HeaderFields filteredHeaders = new HeaderFields();

    /// @param request the request before any filter has changed it
    public CacheKey(GatewayRequest request) {
        originalHeaders = request.fields().copy();
        address = new StringBuilder(request.host()).append(request.target());
        X509Certificate certificate = request.certificate();
        if (certificate != null) {
            callers.append(certificate.getIssuerX500Principal())
                    .append('#')
                    .append(certificate.getSerialNumber());
        }
    }

    /// Adds the request as modified by a route's filters. A forward or fallback adds another route.
    ///
    /// @param target the URL that this route sends the request to
    public void addRoute(FilterContext context, TargetUrl target) {
        filteredHeaders = context.request().fields().copy();
        address.append('\n').append(target).append(' ').append(context.request().target());
        callers.append('\n').append(context.caller().name()).append(context.cacheVariant());
    }

    /// Returns the part of the key that does not depend on the caller or on `Vary`.
    public String address() {
        return address.toString();
    }

    /// Returns the whole key.
    ///
    /// @param vary the header names in the response's `Vary`
    public String text(List<String> vary) {
        Set<String> names = new TreeSet<>(List.of("authorization", "cookie"));
        for (HeaderFields headers : List.of(originalHeaders, filteredHeaders)) {
            for (int i = 0; i < headers.size(); i++) {
                if (RequestIdentity.isCredential(headers.name(i))) {
                    names.add(headers.name(i).toLowerCase(Locale.ROOT));
                }
            }
        }
        vary.forEach(name -> names.add(name.toLowerCase(Locale.ROOT)));
        StringBuilder key = new StringBuilder(address).append('\n').append(callers);
        for (String name : names) {
            key.append('\n')
                    .append(name)
                    .append(originalHeaders.all(name))
                    .append(filteredHeaders.all(name));
        }
        return key.toString();
    }
}
