package io.mainstay.gateway.filter;

import io.mainstay.gateway.caller.ClientCredentialStore;
import io.mainstay.gateway.caller.ClientCredentials;
import io.mainstay.gateway.caller.SignedRequest;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The `RequireClient` filter: admits only the clients listed in the gateway's configuration. A
/// client authenticates with an API key, HTTP Basic, a request signature or a certificate.
///
/// @param methods the accepted methods among `key`, `basic`, `signature` and `certificate`; one is
///     enough
/// @param header the header that carries the API key
/// @param query the query parameter that may carry the API key; empty for none
record ClientAuthFilter(
        ClientCredentialStore clients, List<String> methods, String header, String query)
        implements RouteFilter {

    private static final List<String> METHODS = List.of("key", "basic", "signature", "certificate");

    /// The maximum size of a signed body, which is fully buffered before any of it is forwarded.
    private static final int MAX_SIGNED_BODY_BYTES = 1 << 20;

    static ClientAuthFilter of(Clause clause, PlanSettings settings) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "ways", "ways[1]", "ways[2]", "ways[3]");
        List<String> methods = new ArrayList<>(args.texts("ways"));
        for (String method : methods) {
            if (!METHODS.contains(method)) {
                throw args.invalid("ways", method, String.join(", ", METHODS));
            }
        }
        String header =
                args.text("header") == null ? "X-API-Key" : args.requiredHeaderName("header");
        String query = args.text("query", "");
        args.rejectUnknown();
        ClientCredentialStore clients = settings.clients();
        if (clients.isEmpty()) {
            throw new BadClauseException(
                    "RequireClient would reject every request, because no clients are configured: define them next to the routes, for example clients.ann.api-key");
        }
        return new ClientAuthFilter(
                clients, methods.isEmpty() ? METHODS : List.copyOf(methods), header, query);
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        GatewayRequest request = context.request();
        SignedRequest signed = methods.contains("signature") ? SignedRequest.of(request) : null;
        if (signed != null) {
            return authenticateSignature(context, signed);
        }
        String key = methods.contains("key") ? apiKey(request) : null;
        if (key != null) {
            return acceptOrReject(context, clients.byKey(key), "Unknown API key");
        }
        String authorization = request.fields().first("authorization");
        if (methods.contains("basic")
                && authorization != null
                && authorization.regionMatches(true, 0, "Basic ", 0, 6)) {
            return acceptOrReject(
                    context,
                    byPassword(authorization.substring(6)),
                    "Invalid user name or password");
        }
        if (methods.contains("certificate") && request.certificate() != null) {
            return acceptOrReject(
                    context,
                    clients.byCertificate(request.certificate()),
                    "No client matches the names in the certificate");
        }
        return reject(
                context,
                "client-missing",
                "This route requires credentials: " + String.join(", ", methods));
    }

    private @Nullable String apiKey(GatewayRequest request) {
        String key = request.fields().first(header);
        if (key != null || query.isEmpty()) {
            return key;
        }
        List<String> values = request.parameters().values(query);
        return values.isEmpty() ? null : values.getFirst();
    }

    private @Nullable ClientCredentials byPassword(String encoded) {
        try {
            String pair =
                    new String(Base64.getDecoder().decode(encoded.strip()), StandardCharsets.UTF_8);
            int colon = pair.indexOf(':');
            return colon < 0
                    ? null
                    : clients.byPassword(pair.substring(0, colon), pair.substring(colon + 1));
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }

    private @Nullable DirectResponse authenticateSignature(
            FilterContext context, SignedRequest signed) {
        ClientCredentials signer = clients.signer(signed.signer());
        if (signer == null) {
            return reject(
                    context,
                    "client-bad",
                    "The signature's keyId does not name a client with a signing secret");
        }
        boolean hasBody = context.body().isExpected();
        String error = signed.validate(signer.secret(), hasBody);
        if (!error.isEmpty()) {
            return reject(context, "client-bad", error);
        }
        if (hasBody) {
            CompletableFuture<byte @Nullable []> body = context.body().bytes(MAX_SIGNED_BODY_BYTES);
            if (!body.isDone()) {
                context.await(body);
                return null;
            }
            byte[] bytes = body.join();
            if (bytes == null) {
                return DirectResponse.error(
                        413,
                        "body-too-large",
                        "Request body too large: a signed body may have at most "
                                + MAX_SIGNED_BODY_BYTES
                                + " bytes",
                        context.routeId());
            }
            if (!signed.matchesBodyDigest(bytes)) {
                return reject(
                        context, "client-bad", "The Digest header does not match the request body");
            }
        }
        return acceptOrReject(context, signer, "");
    }

    private @Nullable DirectResponse acceptOrReject(
            FilterContext context, @Nullable ClientCredentials client, String errorMessage) {
        if (client == null) {
            return reject(context, "client-bad", errorMessage);
        }
        context.caller(client.caller());
        return null;
    }

    private DirectResponse reject(FilterContext context, String code, String message) {
        DirectResponse response = DirectResponse.error(401, code, message, context.routeId());
        // A Basic challenge makes browsers prompt for a user name and password.
        return response.withHeader(
                "WWW-Authenticate",
                methods.contains("basic")
                        ? "Basic realm=\"gateway\", charset=\"UTF-8\""
                        : methods.contains("key") ? "ApiKey" : "Signature");
    }
}
