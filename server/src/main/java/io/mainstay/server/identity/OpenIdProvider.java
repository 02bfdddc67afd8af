package io.mainstay.server.identity;

import io.mainstay.access.api.IdentityProvider;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.SingleSignOn;
import io.mainstay.common.Result;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.List;
import java.util.function.Consumer;

/// Makes the blocking [OpenIdClient] available to the node, through [ProviderCalls].
record OpenIdProvider(OpenIdClient client, OpenIdTokenVerifier tokens, ProviderCalls calls)
        implements IdentityProvider.TokenIssuer, SingleSignOn {

    @Override
    public boolean isAddressedBy(String issuer, List<String> audiences) {
        return tokens.isAddressedBy(issuer, audiences);
    }

    @Override
    public @Nullable ProviderResult checkTokenFast(String token) {
        return tokens.checkAccessToken(token);
    }

    @Override
    public void checkToken(String token, Consumer<ProviderResult> done) {
        tokens.checkAccessToken(token, () -> calls.problem().isEmpty(), done);
    }

    @Override
    public void recheck(String renewal, Consumer<ProviderResult> done) {
        calls.recheck(
                () -> {
                    Result<ProviderResult.Confirmed> result = client.renew(renewal);
                    return result instanceof Result.Applied(ProviderResult.Confirmed user)
                            ? user
                            : new ProviderResult.Rejected(result.message());
                },
                done);
    }

    @Override
    public void authorize(URI redirectUri, Consumer<Result<Authorization>> done) {
        submit(() -> new Result.Applied<>(client.authorize(redirectUri)), done);
    }

    @Override
    public void redeem(
            String code,
            String verifier,
            URI redirectUri,
            Consumer<Result<ProviderResult.Confirmed>> done) {
        submit(() -> client.redeem(code, verifier, redirectUri), done);
    }

    @Override
    public void authorizeDevice(Consumer<Result<DeviceGrant>> done) {
        submit(client::authorizeDevice, done);
    }

    @Override
    public void redeemDevice(String deviceCode, Consumer<Result<ProviderResult.Confirmed>> done) {
        submit(() -> client.redeemDevice(deviceCode), done);
    }

    private <T> void submit(ProviderCalls.Call<Result<T>> call, Consumer<Result<T>> done) {
        calls.submit(call, message -> new Result.Rejected<>(Failure.UNREACHABLE, message), done);
    }
}
