package io.mainstay.head.zookeeper;

import io.mainstay.platform.ConfigTextFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/// The users that can authenticate with SASL DIGEST-MD5. The mechanism needs clear-text passwords,
/// so these users are stored in their own file and are separate from the node's users.
///
/// @param passwords the passwords by user name
record SaslUsers(Map<String, String> passwords) {

    /// The protocol and server names that ZooKeeper clients assume.
    private static final String PROTOCOL = "zookeeper";

    private static final String SERVER = "zk-sasl-md5";

    static final SaslUsers NONE = new SaslUsers(Map.of());

    SaslUsers {
        passwords = Map.copyOf(passwords);
    }

    /// Reads lines of the form `name:password`. Skips blank lines and lines that begin with `#`.
    ///
    /// @throws IOException with a message that names the invalid line
    static SaslUsers read(Path file) throws IOException {
        Map<String, String> passwords = new HashMap<>();
        int lineNumber = 0;
        for (String line : ConfigTextFile.read(file).lines().toList()) {
            lineNumber++;
            int colon = line.indexOf(':');
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (colon < 1 || colon == line.length() - 1) {
                throw new IOException(
                        "%s, line %d: expected NAME:PASSWORD".formatted(file, lineNumber));
            }
            passwords.put(line.substring(0, colon), line.substring(colon + 1));
        }
        return new SaslUsers(passwords);
    }

    /// Creates the server side of one SASL exchange, or returns `null` if no users are configured.
    @Nullable SaslServer newServer() throws SaslException {
        return passwords.isEmpty()
                ? null
                : Sasl.createSaslServer(
                        "DIGEST-MD5", PROTOCOL, SERVER, null, this::handleCallbacks);
    }

    private void handleCallbacks(Callback[] callbacks) {
        String name = "";
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback request -> {
                    name = String.valueOf(request.getDefaultName());
                    request.setName(name);
                }
                case PasswordCallback request -> {
                    // If no password is set, the mechanism rejects the client.
                    String password = passwords.get(name);
                    if (password != null) {
                        request.setPassword(password.toCharArray());
                    }
                }
                case RealmCallback request -> request.setText(request.getDefaultText());
                case AuthorizeCallback request ->
                        request.setAuthorized(
                                request.getAuthenticationID().equals(request.getAuthorizationID()));
                default -> {}
            }
        }
    }
}
