package io.mainstay.head.rpc;

import io.mainstay.head.base.TlsKeyMaterial;
import io.mainstay.platform.Threads;

import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/// Presents a temporary certificate to clients that insist on TLS but verify nothing. Thread-safe.
///
/// Loading the signing library takes about a second, so the certificate is created in the background.
/// A handshake within that second waits for it.
final class SelfSignedKeys extends X509ExtendedKeyManager {
    private static final String KEY_TYPE = "EC";
    private static final Instant NO_EXPIRY = Instant.parse("9999-12-31T23:59:59Z");

    private final CompletableFuture<TlsKeyMaterial> material;

    SelfSignedKeys(Threads threads) {
        material =
                CompletableFuture.supplyAsync(
                        () -> Generator.create(),
                        task -> threads.startVirtual("self-signed", task));
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal[] issuers, SSLEngine engine) {
        return keyType.equals(KEY_TYPE) ? KEY_TYPE : null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return keyType.equals(KEY_TYPE) ? KEY_TYPE : null;
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        return keyType.equals(KEY_TYPE) ? new String[] {KEY_TYPE} : null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return material.join().chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return material.join().key();
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal[] issuers, Socket socket) {
        return null;
    }

    /// A separate class, so that verifying the outer one loads nothing of the library.
    private static final class Generator {
        static TlsKeyMaterial create() {
            try {
                KeyPairGenerator generator = KeyPairGenerator.getInstance(KEY_TYPE);
                generator.initialize(256);
                KeyPair keys = generator.generateKeyPair();
                X500Name name = new X500Name("CN=Mainstay self-signed");
                var certificate =
                        new JcaX509v3CertificateBuilder(
                                        name,
                                        BigInteger.ONE,
                                        Date.from(Instant.EPOCH),
                                        Date.from(NO_EXPIRY),
                                        name,
                                        keys.getPublic())
                                .build(
                                        new JcaContentSignerBuilder("SHA256withECDSA")
                                                .build(keys.getPrivate()));
                return new TlsKeyMaterial(
                        List.of(new JcaX509CertificateConverter().getCertificate(certificate)),
                        keys.getPrivate());
            } catch (GeneralSecurityException | OperatorCreationException e) {
                throw new IllegalStateException("Cannot create a self-signed certificate", e);
            }
        }
    }
}
