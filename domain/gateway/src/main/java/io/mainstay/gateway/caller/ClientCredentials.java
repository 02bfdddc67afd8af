package io.mainstay.gateway.caller;

import java.util.List;
import java.util.Map;

/// The identity and credentials of an API client that is listed in the gateway's configuration.
///
/// @param apiKeyDigest the digest of its API key; empty if it has none, as for `passwordDigest`
/// @param secret its request signing secret; empty if it has none
/// @param certificate one of the names in its certificate; empty if it has none
public record ClientCredentials(
        Caller caller,
        String apiKeyDigest,
        String passwordDigest,
        String secret,
        String certificate) {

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
