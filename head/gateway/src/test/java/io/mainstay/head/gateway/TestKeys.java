package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// Generates keys and self-signed certificates with the JDK's `keytool`.
final class TestKeys {

    private static final String PASSWORD = "changeit";

    private final Path directory;

    /// @param directory receives all files
    TestKeys(Path directory) {
        this.directory = directory;
    }

    private void keytool(String... arguments) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>();
        line.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        line.add("-J-XX:TieredStopAtLevel=1");
        // The password is public, so stretching it is pointless.
        for (String use : List.of("keyPbe", "certPbe", "mac")) {
            line.add("-J-Dkeystore.pkcs12." + use + "IterationCount=1");
        }
        line.addAll(List.of(arguments));
        line.addAll(
                List.of("-keystore", directory.resolve("keys").toString(), "-storepass", PASSWORD));
        Path told = directory.resolve("keytool.log");
        Process made =
                new ProcessBuilder(line)
                        .redirectErrorStream(true)
                        .redirectOutput(told.toFile())
                        .start();
        assertThat(made.waitFor()).as(Files.readString(told)).isZero();
    }

    /// Generates a key pair in `NAME.crt` and `NAME.key`.
    X509Certificate generate(String name)
            throws IOException, InterruptedException, GeneralSecurityException {
        keytool("-genkeypair", "-alias", name, "-keyalg", "EC", "-dname", "CN=" + name);
        KeyStore store = store();
        X509Certificate own = (X509Certificate) store.getCertificate(name);
        Files.writeString(certificate(name), pem("CERTIFICATE", own.getEncoded()));
        Files.writeString(
                key(name),
                pem("PRIVATE KEY", store.getKey(name, PASSWORD.toCharArray()).getEncoded()));
        return own;
    }

    Path certificate(String name) {
        return directory.resolve(name + ".crt");
    }

    Path key(String name) {
        return directory.resolve(name + ".key");
    }

    /// Returns a key store with all generated keys.
    KeyStore store() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(directory.resolve("keys"))) {
            store.load(in, PASSWORD.toCharArray());
        }
        return store;
    }

    /// Writes a CRL in which `issuer` revokes the serial number.
    void revoke(String issuer, String serial, Path list) throws IOException, InterruptedException {
        keytool("-gencrl", "-rfc", "-alias", issuer, "-id", serial, "-file", list.toString());
    }

    private static String pem(String label, byte[] bytes) {
        String text = Base64.getMimeEncoder().encodeToString(bytes);
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, text, label);
    }
}
