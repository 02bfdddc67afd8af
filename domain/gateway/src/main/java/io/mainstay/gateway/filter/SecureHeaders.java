package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.plan.Clause;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Adds browser security headers to a response, unless the service has already set them.
///
/// @param fields the header values by name
record SecureHeaders(Map<String, String> fields) implements RouteFilter {

    private record HeaderSpec(
            String name, String argument, String setting, String value, boolean enabledByDefault) {}

    private static final List<HeaderSpec> ALL =
            List.of(
                    new HeaderSpec(
                            "X-Xss-Protection",
                            "xssProtectionHeaderValue",
                            "xss-protection-header",
                            "1 ; mode=block",
                            true),
                    new HeaderSpec(
                            "Strict-Transport-Security",
                            "strictTransportSecurityHeaderValue",
                            "strict-transport-security",
                            "max-age=631138519",
                            true),
                    new HeaderSpec(
                            "X-Frame-Options",
                            "frameOptionsHeaderValue",
                            "frame-options",
                            "DENY",
                            true),
                    new HeaderSpec(
                            "X-Content-Type-Options",
                            "contentTypeOptionsHeaderValue",
                            "content-type-options",
                            "nosniff",
                            true),
                    new HeaderSpec(
                            "Referrer-Policy",
                            "referrerPolicyHeaderValue",
                            "referrer-policy",
                            "no-referrer",
                            true),
                    new HeaderSpec(
                            "Content-Security-Policy",
                            "contentSecurityPolicyHeaderValue",
                            "content-security-policy",
                            "default-src 'self' https:; font-src 'self' https: data:; img-src 'self' https: data:; object-src 'none'; script-src https:; style-src 'self' https: 'unsafe-inline'",
                            true),
                    new HeaderSpec(
                            "X-Download-Options",
                            "downloadOptionsHeaderValue",
                            "download-options",
                            "noopen",
                            true),
                    new HeaderSpec(
                            "X-Permitted-Cross-Domain-Policies",
                            "permittedCrossDomainPoliciesHeaderValue",
                            "permitted-cross-domain-policies",
                            "none",
                            true),
                    new HeaderSpec(
                            "Permissions-Policy",
                            "permissionsPolicy",
                            "permissions-policy",
                            "accelerometer=(), ambient-light-sensor=(), autoplay=(), battery=(), camera=(), cross-origin-isolated=(), display-capture=(), document-domain=(), "
                                    + "encrypted-media=(), execution-while-not-rendered=(), execution-while-out-of-viewport=(), fullscreen=(), geolocation=(), gyroscope=(), "
                                    + "keyboard-map=(), magnetometer=(), microphone=(), midi=(), navigation-override=(), payment=(), picture-in-picture=(), "
                                    + "publickey-credentials-get=(), screen-wake-lock=(), sync-xhr=(), usb=(), web-share=(), xr-spatial-tracking=()",
                            false));

    static SecureHeaders of(Clause clause, PlanSettings settings) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause);
        String settingsPrefix = "filter.secure-headers.";
        List<String> enabled = args.texts("enable");
        List<String> disabled = args.texts("disable");
        if (enabled.isEmpty() && disabled.isEmpty()) {
            enabled = settings.texts(settingsPrefix + "enable");
            disabled = settings.texts(settingsPrefix + "disable");
        }
        Map<String, String> fields = new LinkedHashMap<>();
        for (HeaderSpec spec : ALL) {
            String value =
                    args.text(
                            spec.argument,
                            settings.text(settingsPrefix + spec.setting, spec.value));
            boolean isEnabled =
                    (spec.enabledByDefault || containsIgnoreCase(enabled, spec.name))
                            && !containsIgnoreCase(disabled, spec.name);
            if (isEnabled) {
                fields.put(spec.name, value);
            }
        }
        args.rejectUnknown();
        return new SecureHeaders(fields);
    }

    private static boolean containsIgnoreCase(List<String> names, String name) {
        return names.stream()
                .anyMatch(
                        candidate ->
                                candidate
                                        .toLowerCase(Locale.ROOT)
                                        .equals(name.toLowerCase(Locale.ROOT)));
    }

    @Override
    public void after(FilterContext context, GatewayResponse response) {
        fields.forEach(
                (name, value) -> {
                    if (!response.fields().has(name)) {
                        response.fields().add(name, value);
                    }
                });
    }
}
