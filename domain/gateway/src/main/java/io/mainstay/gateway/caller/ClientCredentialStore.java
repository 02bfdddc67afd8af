package io.mainstay.gateway.caller;

import io.mainstay.gateway.clause.BadClauseException;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Looks up API clients by their credentials, which are part of the gateway's configuration. The
/// settings are `clients.NAME.api-key`, `.password`, `.secret`, `.certificate`, `.roles` and
/// `.scopes`. Immutable.
public final class ClientCredentialStore {

    public static final ClientCredentialStore NONE = new ClientCredentialStore();

    private static final String PREFIX = "clients.";
    private static final List<String> FIELDS =
            List.of("apikey", "password", "secret", "certificate", "roles", "scopes");

    private final Map<String, ClientCredentials> clientsByName = new HashMap<>();
    private final Map<String, ClientCredentials> clientsByKeyDigest = new HashMap<>();
    private final Map<String, ClientCredentials> clientsByCertificate = new HashMap<>();

    private ClientCredentialStore() {}

    private static boolean isHashed(String field) {
        return field.equals("apikey") || field.equals("password");
    }

    private static String normalize(String key) {
        return key.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    /// @param settings all settings of the plan
    public static ClientCredentialStore of(SortedMap<String, String> settings)
            throws BadClauseException {
        Map<String, Map<String, String>> fieldsByClient = new TreeMap<>();
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            String key = setting.getKey();
            int dot = key.lastIndexOf('.');
            if (!key.startsWith(PREFIX)) {
                continue;
            }
            String field = normalize(key.substring(dot + 1));
            if (dot < PREFIX.length() || !FIELDS.contains(field)) {
                throw new BadClauseException(
                        "unknown setting '%s', allowed: clients.NAME. followed by api-key, password, secret, certificate, roles or scopes"
                                .formatted(key));
            }
            String name = key.substring(PREFIX.length(), dot).replaceAll("^\\[|]$", "");
            fieldsByClient
                    .computeIfAbsent(name, _ -> new TreeMap<>())
                    .put(field, setting.getValue().strip());
        }
        ClientCredentialStore clients = new ClientCredentialStore();
        for (Map.Entry<String, Map<String, String>> entry : fieldsByClient.entrySet()) {
            ClientCredentials client = ClientCredentials.of(entry.getKey(), entry.getValue());
            clients.clientsByName.put(entry.getKey(), client);
            if (!client.apiKeyDigest().isEmpty()
                    && clients.clientsByKeyDigest.put(client.apiKeyDigest(), client) != null) {
                throw new BadClauseException(
                        "client '" + entry.getKey() + "' has the same api-key as another client");
            }
            if (!client.certificate().isEmpty()
                    && clients.clientsByCertificate.put(client.certificate(), client) != null) {
                throw new BadClauseException(
                        "client '"
                                + entry.getKey()
                                + "' has the same certificate as another client");
            }
        }
        return clients;
    }

    /// Returns the settings in their stored form, with API keys and passwords replaced by digests.
    public static SortedMap<String, String> withHashedSecrets(SortedMap<String, String> settings) {
        SortedMap<String, String> hashed = new TreeMap<>(settings);
        hashed.replaceAll(
                (key, value) ->
                        key.startsWith(PREFIX)
                                        && isHashed(
                                                normalize(key.substring(key.lastIndexOf('.') + 1)))
                                ? SecretDigests.toStoredForm(value.strip())
                                : value);
        return hashed;
    }

    public boolean isEmpty() {
        return clientsByName.isEmpty();
    }

    /// Returns the client that owns the API key, or `null`.
    public @Nullable ClientCredentials byKey(String key) {
        return clientsByKeyDigest.get(SecretDigests.of(key));
    }

    public @Nullable ClientCredentials byPassword(String name, String password) {
        ClientCredentials client = clientsByName.get(name);
        return client != null
                        && !client.passwordDigest().isEmpty()
                        && SecretDigests.constantTimeEquals(
                                client.passwordDigest(), SecretDigests.of(password))
                ? client
                : null;
    }

    /// Returns the client that owns the certificate, or `null`. Any name in the certificate may
    /// match: the subject (`CN=ann,O=Shop`), its common name, or an alternative name (host, email
    /// address, URI).
    public @Nullable ClientCredentials byCertificate(X509Certificate certificate) {
        for (String name : CertificateNames.of(certificate)) {
            ClientCredentials client = clientsByCertificate.get(name);
            if (client != null) {
                return client;
            }
        }
        return null;
    }

    /// Returns the named client if it exists and has a signing secret, otherwise `null`.
    public @Nullable ClientCredentials signer(String name) {
        ClientCredentials client = clientsByName.get(name);
        return client == null || client.secret().isEmpty() ? null : client;
    }
}
