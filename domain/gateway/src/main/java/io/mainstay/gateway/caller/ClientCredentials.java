package io.mainstay.gateway.caller;

import java.util.List;
import java.util.Map;

/// A client that the routes name.
///
/// @param apiKeyDigest digest of its API key; `passwordDigest` likewise; empty: it has none
/// @param secret that it signs with; empty: it has none
/// @param certificate a name that its certificate bears; empty: it has none
public record ClientCredentials(
        Caller caller, String apiKeyDigest, String passwordDigest, String secret, String certificate) {

    static ClientCredentials of(String name, Map<String, String> settings) {
        return new ClientCredentials(
                new Caller(
                        name,
                        Map.of(
                                "roles",
                                splitList(settings.getOrDefault("roles", "")),
                                "scope",
                                splitList(settings.getOrDefault("scopes", "")))),
                SecretDigests.toStoredForm(settings.getOrDefault("apikey", "")),
                SecretDigests.toStoredForm(settings.getOrDefault("password", "")),
                settings.getOrDefault("secret", ""),
                settings.getOrDefault("certificate", ""));
    }

    private static List<String> splitList(String text) {
        return List.of(text.strip().split("[,\\s]+")).stream()
                .filter(word -> !word.isEmpty())
                .toList();
    }
}
