package io.mainstay.server.identity;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ExternalLogins;
import io.mainstay.access.api.IdentityProviders;
import io.mainstay.access.api.SingleSignOn;
import io.mainstay.cli.CaTrustLoader;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.NodeServices;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.jwt.JwksCache;
import io.mainstay.head.web.GuardedDownloader;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Platform;
import io.vertx.core.Vertx;

import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLContext;

/// Connects the configured identity providers to the node, and reports their problems.
public final class IdentityProviderStarter {
    private static final long MAX_PROBE_INTERVAL_MS = 30_000;

    private final SettingValues values;
    private final NodeServices services;
    private final Platform platform;
    private final OutboundPolicy policy;
    private final List<ProviderCalls> calls = new ArrayList<>();

    public IdentityProviderStarter(
            SettingValues values, NodeServices services, Platform platform, OutboundPolicy policy) {
        this.values = values;
        this.services = services;
        this.platform = platform;
        this.policy = policy;
    }

    /// Does not wait for a provider, so a node also starts while one is down. Call it before the heads start.
    public void start(Vertx vertx) throws IOException {
        IdentityProviders providers =
                new IdentityProviders(
                        values.list(IdentitySettings.URLS).isEmpty() ? null : startDirectory(),
                        values.text(IdentitySettings.ISSUER).isEmpty() ? null : startIssuer(vertx),
                        values.number(IdentitySettings.RECHECK),
                        values.number(IdentitySettings.MAX_OUTAGE));
        services.get(ExternalLogins.class).useProviders(providers);
        HealthChecks health = services.get(HealthChecks.class);
        health.addNodeCheck(
                "identity-provider",
                "An identity provider cannot be used",
                "Local users can still log in. The provider's users lose their sessions and connections after login.max-outage-ms.",
                () ->
                        calls.stream()
                                .map(ProviderCalls::problem)
                                .filter(each -> !each.isEmpty())
                                .toList());
        AccessControl access = services.get(AccessControl.class);
        health.addNodeCheck(
                "no-local-admin",
                "Nobody needs to log in, although an identity provider is configured",
                "Create a local admin with 'mainstay user create'. That turns logins on.",
                () ->
                        calls.isEmpty() || access.isAuthRequired()
                                ? List.of()
                                : List.of("there are no users"));
    }

    private ProviderCalls newCalls(String provider) {
        calls.add(new ProviderCalls(provider, platform.threads()));
        return calls.getLast();
    }

    private void probeRegularly(Runnable probe) {
        probe.run();
        long intervalMs = Math.min(MAX_PROBE_INTERVAL_MS, values.number(IdentitySettings.RECHECK));
        services.get(ServiceRuntime.class).every(Duration.ofMillis(intervalMs), probe);
    }

    private LdapDirectory startDirectory() throws IOException {
        LdapDirectory directory =
                new LdapDirectory(values, policy, directoryTrust(), newCalls("The LDAP directory"));
        probeRegularly(directory::probe);
        return directory;
    }

    private SSLContext directoryTrust() throws IOException {
        String file = values.text(IdentitySettings.LDAP_CA);
        try {
            return file.isEmpty()
                    ? SSLContext.getDefault()
                    : CaTrustLoader.load(IdentitySettings.LDAP_CA, file);
        } catch (NoSuchAlgorithmException unavailable) {
            throw new IOException("Cannot load the JDK's CAs for ldap.urls", unavailable);
        }
    }

    private OpenIdProvider startIssuer(Vertx vertx) {
        GuardedDownloader http = new GuardedDownloader(vertx, policy);
        OpenIdEndpoints endpoints =
                new OpenIdEndpoints(
                        values.text(IdentitySettings.ISSUER),
                        values.path(IdentitySettings.OIDC_CA).map(http::trusting).orElse(http));
        ClaimReader claims =
                new ClaimReader(
                        values.text(IdentitySettings.USER_CLAIM),
                        values.text(IdentitySettings.GROUPS_CLAIM));
        OpenIdTokenVerifier tokens =
                new OpenIdTokenVerifier(
                        values, JwksCache.of(endpoints, platform), claims, platform.clock());
        ProviderCalls issuerCalls = newCalls("The OpenID provider");
        OpenIdProvider provider =
                new OpenIdProvider(
                        new OpenIdClient(values, endpoints, tokens, claims), tokens, issuerCalls);
        probeRegularly(() -> issuerCalls.probe(endpoints::discover));
        if (!values.text(IdentitySettings.CLIENT_ID).isEmpty()) {
            services.register(SingleSignOn.class, provider);
        }
        return provider;
    }
}
