package io.mainstay.head.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/// Tests DIGEST-MD5 against the JDK's SASL client, which ZooKeeper's client uses.
class SaslUsersTest {

    @TempDir Path directory;

    private SaslUsers users(String text) throws IOException {
        return SaslUsers.read(Files.writeString(directory.resolve("users"), text));
    }

    private static SaslServer authenticate(SaslUsers users, String password) throws SaslException {
        SaslClient client =
                Sasl.createSaslClient(
                        new String[] {"DIGEST-MD5"},
                        null,
                        "zookeeper",
                        "zk-sasl-md5",
                        null,
                        questions -> {
                            for (Callback question : questions) {
                                switch (question) {
                                    case NameCallback asked -> asked.setName("ann");
                                    case PasswordCallback asked ->
                                            asked.setPassword(password.toCharArray());
                                    case RealmCallback asked ->
                                            asked.setText(asked.getDefaultText());
                                    default -> {}
                                }
                            }
                        });
        SaslServer server = users.newServer();
        byte[] challenge = server.evaluateResponse(new byte[0]);
        byte[] last = server.evaluateResponse(client.evaluateChallenge(challenge));
        client.evaluateChallenge(last);
        return server;
    }

    @Test
    void onlyTheCorrectPasswordAuthenticates() throws Exception {
        SaslUsers users = users("\ufeff# clients\r\n\r\nann:a:b\r\n");
        assertThat(authenticate(users, "a:b").getAuthorizationID()).isEqualTo("ann");
        assertThatThrownBy(() -> authenticate(users, "x")).isInstanceOf(SaslException.class);
    }

    @Test
    void malformedLineIsReportedWithItsNumber() {
        assertThatThrownBy(() -> users("ann:a\nben\n"))
                .hasMessageEndingWith("users, line 2: expected NAME:PASSWORD");
    }
}
