package io.mainstay.head.base;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;

import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;

import javax.security.auth.x500.X500Principal;

class CredentialsFuzzTest {

    @Test
    void authorizationHeaders() throws Exception {
        Fuzzer.ofText("Basic YW5uOnNlY3JldA==", "Bearer token")
                .run(2_000, input -> AuthCredentials.parse(new String(input, UTF_8)));
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(der));
    }

    @Test
    void privateKeys(@TempDir Path directory) throws Exception {
        SecureRandom seeded = SecureRandom.getInstance("SHA1PRNG");
        seeded.setSeed(1);
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256, seeded);
        KeyPair pair = generator.generateKeyPair();
        X500Principal name = new X500Principal("CN=test");
        byte[] certificate =
                new JcaX509v3CertificateBuilder(
                                name,
                                BigInteger.ONE,
                                Date.from(Instant.EPOCH),
                                Date.from(Instant.EPOCH),
                                name,
                                pair.getPublic())
                        .build(
                                new JcaContentSignerBuilder("SHA256withECDSA")
                                        .build(pair.getPrivate()))
                        .getEncoded();
        TlsKeyFiles files =
                new TlsKeyFiles(
                        Files.writeString(
                                directory.resolve("cert.pem"), pem("CERTIFICATE", certificate)),
                        directory.resolve("key.pem"));
        byte[] pkcs8 = pair.getPrivate().getEncoded();
        byte[] sec1 = PrivateKeyInfo.getInstance(pkcs8).getPrivateKey().getOctets();
        Fuzzer.Parser reader =
                file -> {
                    Files.write(files.key(), file);
                    TlsKeyMaterial.read("certificate", "key", files);
                };

        Fuzzer.ofText(pem("PRIVATE KEY", pkcs8), pem("EC PRIVATE KEY", sec1))
                .rejectingWith(TlsKeyMaterial.InvalidFileException.class)
                .allocating(16 << 20)
                .run(200, reader);
        Fuzzer.of(sec1)
                .rejectingWith(TlsKeyMaterial.InvalidFileException.class)
                .allocating(16 << 20)
                .run(200, der -> reader.parse(pem("EC PRIVATE KEY", der).getBytes(UTF_8)));
    }
}
