package io.mainstay.server.identity;

import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationResponse;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCode;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.UserInfoResponse;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;

import io.mainstay.access.api.ExternalIdentity;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.ProviderResult.Confirmed;
import io.mainstay.access.api.SingleSignOn;
import io.mainstay.access.api.SingleSignOn.Failure;
import io.mainstay.common.Result;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.jwt.JwtResult;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// The node as a client of the OpenID provider: the code flow, the device flow, and the refresh of both.
///
/// Every method blocks, and throws [IOException] if the provider has not decided. Thread-safe.
final class OpenIdClient {
    private static final int MAX_RENEWAL_CHARS = 16 << 10;

    /// RFC 7636.
    private static final Pattern VERIFIER = Pattern.compile("[\\w.~-]{43,128}");

    private final OpenIdEndpoints endpoints;
    private final OpenIdTokenVerifier tokens;
    private final ClaimReader reader;
    private final SettingValues values;

    OpenIdClient(
            SettingValues values,
            OpenIdEndpoints endpoints,
            OpenIdTokenVerifier tokens,
            ClaimReader reader) {
        this.values = values;
        this.endpoints = endpoints;
        this.tokens = tokens;
        this.reader = reader;
    }

    private ClientID clientId() {
        return new ClientID(values.text(IdentitySettings.CLIENT_ID));
    }

    private Scope scope() {
        return Scope.parse(values.list(IdentitySettings.SCOPES));
    }

    /// Returns `null` for a public client.
    private @Nullable ClientAuthentication authentication() throws IOException {
        String secret = values.text(IdentitySettings.CLIENT_SECRET);
        if (secret.isEmpty()) {
            return null;
        }
        List<ClientAuthenticationMethod> methods =
                endpoints.metadata().getTokenEndpointAuthMethods();
        return methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
                ? new ClientSecretBasic(clientId(), new Secret(secret))
                : new ClientSecretPost(clientId(), new Secret(secret));
    }

    SingleSignOn.Authorization authorize(URI redirectUri) throws IOException {
        State state = new State();
        CodeVerifier verifier = new CodeVerifier();
        URI endpoint =
                OpenIdEndpoints.requireSecure(endpoints.metadata().getAuthorizationEndpointURI());
        URI url =
                new AuthenticationRequest.Builder(
                                ResponseType.CODE, scope(), clientId(), redirectUri)
                        .endpointURI(endpoint)
                        .state(state)
                        .nonce(new Nonce(nonceOf(verifier)))
                        .codeChallenge(verifier, CodeChallengeMethod.S256)
                        .build()
                        .toURI();
        return new SingleSignOn.Authorization(
                url.toString(), state.getValue(), verifier.getValue());
    }

    /// Binds the ID token to the browser's secret, also at a provider that ignores PKCE.
    private static String nonceOf(CodeVerifier verifier) {
        return CodeChallenge.compute(CodeChallengeMethod.S256, verifier).getValue();
    }

    Result<Confirmed> redeem(String code, String verifierText, URI redirectUri) throws IOException {
        if (code.isBlank() || !VERIFIER.matcher(verifierText).matches()) {
            return rejected("The authorization code or its verifier is malformed");
        }
        CodeVerifier verifier = new CodeVerifier(verifierText);
        return obtain(
                new AuthorizationCodeGrant(new AuthorizationCode(code), redirectUri, verifier),
                Map.of("nonce", nonceOf(verifier)),
                "");
    }

    Result<SingleSignOn.DeviceGrant> authorizeDevice() throws IOException {
        URI endpoint = endpoints.metadata().getDeviceAuthorizationEndpointURI();
        if (endpoint == null) {
            return rejected("The OpenID provider does not offer the device flow");
        }
        DeviceAuthorizationRequest.Builder request =
                authentication() instanceof ClientAuthentication client
                        ? new DeviceAuthorizationRequest.Builder(client)
                        : new DeviceAuthorizationRequest.Builder(clientId());
        DeviceAuthorizationResponse response;
        try {
            response =
                    DeviceAuthorizationResponse.parse(
                            endpoints.send(
                                    request.endpointURI(endpoint)
                                            .scope(scope())
                                            .build()
                                            .toHTTPRequest()));
        } catch (ParseException malformed) {
            throw malformed(malformed);
        }
        if (!response.indicatesSuccess()) {
            return rejected(describe(response.toErrorResponse().getErrorObject()));
        }
        DeviceAuthorizationSuccessResponse grant = response.toSuccessResponse();
        return new Result.Applied<>(
                new SingleSignOn.DeviceGrant(
                        grant.getDeviceCode().getValue(),
                        grant.getUserCode().getValue(),
                        Objects.requireNonNullElse(
                                        grant.getVerificationURIComplete(),
                                        grant.getVerificationURI())
                                .toString(),
                        grant.getInterval(),
                        grant.getLifetime()));
    }

    Result<Confirmed> redeemDevice(String deviceCode) throws IOException {
        return deviceCode.isBlank()
                ? rejected("The device code is empty")
                : obtain(new DeviceCodeGrant(new DeviceCode(deviceCode)), Map.of(), "");
    }

    /// @param renewal the refresh token, a line break and the user's `sub`
    Result<Confirmed> renew(String renewal) throws IOException {
        String[] parts = renewal.split("\n", 2);
        return obtain(
                new RefreshTokenGrant(new RefreshToken(parts[0])),
                Map.of("sub", parts[1]),
                parts[0]);
    }

    /// @param expected claims that the user must have
    /// @param refreshToken remains valid unless the response has a new one
    private Result<Confirmed> obtain(
            AuthorizationGrant grant, Map<String, String> expected, String refreshToken)
            throws IOException {
        URI endpoint = endpoints.metadata().getTokenEndpointURI();
        TokenRequest.Builder request =
                authentication() instanceof ClientAuthentication client
                        ? new TokenRequest.Builder(endpoint, client, grant)
                        : new TokenRequest.Builder(endpoint, clientId(), grant);
        try {
            TokenResponse response =
                    OIDCTokenResponseParser.parse(endpoints.send(request.build().toHTTPRequest()));
            return response instanceof OIDCTokenResponse success
                    ? readUser(success.getOIDCTokens(), expected, refreshToken)
                    : onError(response.toErrorResponse().getErrorObject(), !refreshToken.isEmpty());
        } catch (ParseException malformed) {
            throw malformed(malformed);
        }
    }

    /// @param isRefresh whether a session exists, which a wrong client secret must not end at once
    private static Result<Confirmed> onError(ErrorObject error, boolean isRefresh)
            throws IOException {
        return switch (String.valueOf(error.getCode())) {
            case "authorization_pending" ->
                    new Result.Rejected<>(Failure.PENDING, "The login has not been confirmed yet");
            case "slow_down" ->
                    new Result.Rejected<>(
                            Failure.SLOW_DOWN, "The provider asks for fewer requests");
            case "access_denied", "interaction_required", "consent_required" ->
                    rejected("The login was denied at the provider");
            case "invalid_grant", "expired_token" ->
                    rejected("The code is invalid, has expired or was used already: log in again");
            default -> {
                if (isRefresh) {
                    throw new IOException(describe(error));
                }
                yield rejected(describe(error));
            }
        };
    }

    private Result<Confirmed> readUser(
            OIDCTokens received, Map<String, String> expected, String previousRefreshToken)
            throws IOException, ParseException {
        Map<String, Object> claims = new HashMap<>();
        long expiresAtMs = ExternalIdentity.NO_EXPIRY;
        if (received.getIDTokenString() instanceof String idToken) {
            JwtResult.Verified verified = tokens.verifyIdToken(idToken);
            claims.putAll(OpenIdTokenVerifier.claimsOf(verified));
            expiresAtMs = verified.expiryMs();
        } else if (previousRefreshToken.isEmpty()) {
            throw new IOException("its response has no ID token");
        }
        if (!reader.isComplete(claims)) {
            addUserInfo(received, claims);
        }
        if (!(claims.get("sub") instanceof String subject)
                || !claims.entrySet().containsAll(expected.entrySet())) {
            return rejected("The provider's response belongs to another login");
        }
        String refreshToken =
                received.getRefreshToken() instanceof RefreshToken next
                        ? next.getValue()
                        : previousRefreshToken;
        String renewal = refreshToken.isEmpty() ? "" : refreshToken + "\n" + subject;
        if (renewal.length() > MAX_RENEWAL_CHARS) {
            throw new IOException("its refresh token is larger than 16 KiB");
        }
        return switch (reader.readUser(claims, expiresAtMs, renewal)) {
            case Confirmed user -> new Result.Applied<>(user);
            case ProviderResult.Rejected(String reason) -> rejected(reason);
            case ProviderResult.Unreachable(String reason) -> throw new IOException(reason);
        };
    }

    /// Many providers put only the identifier in the ID token.
    private void addUserInfo(OIDCTokens received, Map<String, Object> claims)
            throws IOException, ParseException {
        URI endpoint = endpoints.metadata().getUserInfoEndpointURI();
        if (endpoint == null) {
            return;
        }
        UserInfoResponse response =
                UserInfoResponse.parse(
                        endpoints.send(
                                new UserInfoRequest(endpoint, received.getAccessToken())
                                        .toHTTPRequest()));
        if (response.indicatesSuccess() && response.toSuccessResponse().getUserInfo() != null) {
            Map<String, Object> found = response.toSuccessResponse().getUserInfo().toJSONObject();
            if (claims.isEmpty() || Objects.equals(claims.get("sub"), found.get("sub"))) {
                found.forEach(claims::putIfAbsent);
            }
        }
    }

    private static <T> Result<T> rejected(String message) {
        return new Result.Rejected<>(Failure.REJECTED, message);
    }

    private static String describe(ErrorObject error) {
        return "The provider has refused the request of oidc.client-id: %s (%s)"
                .formatted(error.getCode(), error.getDescription());
    }

    private static IOException malformed(ParseException cause) {
        return new IOException("its response is malformed: " + cause.getMessage(), cause);
    }
}
