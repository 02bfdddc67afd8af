package io.mainstay.head.base;

import io.mainstay.head.base.TlsKeyMaterial.InvalidFileException;
import io.mainstay.platform.OperatorFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/// Presents a server's certificate, and follows changes of its files. Each handshake compares their change stamps.
/// While they are unusable, as between the two writes of a renewal, the last good pair stays in use. Thread-safe.
public final class RenewingKeyManager extends X509ExtendedKeyManager {

    private static final Logger LOG = LoggerFactory.getLogger(RenewingKeyManager.class);

    /// @param manager has one entry, whose alias no other version has
    private record Version(
            X509ExtendedKeyManager manager, X509Certificate certificate, String alias) {}

    private final TlsKeyFiles files;
    private String stamp;
    private int loads;
    private volatile Version current;

    /// For a handshake that chose its alias just before a renewal.
    private volatile Version previous;

    public RenewingKeyManager(TlsKeyFiles files) throws InvalidFileException {
        this.files = files;
        this.stamp = stampOf(files);
        this.current = load(files, 0);
        this.previous = current;
    }

    private static String stampOf(TlsKeyFiles files) {
        return new OperatorFile(files.certificate()).changeStamp()
                + new OperatorFile(files.key()).changeStamp();
    }

    private static Version load(TlsKeyFiles files, int number) throws InvalidFileException {
        TlsKeyMaterial keys = TlsKeyMaterial.read("certificate", "key", files);
        String alias = "version-" + number;
        try {
            // Unlike PKCS #12, this type does not stretch the password.
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry(
                    alias, keys.key(), new char[0], keys.chain().toArray(X509Certificate[]::new));
            KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
            factory.init(store, new char[0]);
            return new Version(
                    (X509ExtendedKeyManager) factory.getKeyManagers()[0],
                    keys.chain().getFirst(),
                    alias);
        } catch (GeneralSecurityException | IOException e) {
            throw new InvalidFileException(
                    "certificate", files.certificate(), "is unusable: " + e.getMessage(), e);
        }
    }

    private synchronized Version refresh() {
        String newStamp = stampOf(files);
        if (!newStamp.equals(stamp)) {
            stamp = newStamp;
            try {
                Version renewed = load(files, ++loads);
                previous = current;
                current = renewed;
                LOG.info("Loaded the TLS certificate {}", files.certificate());
            } catch (InvalidFileException e) {
                LOG.warn("{}; keeping the previously loaded certificate", e.getMessage());
            }
        }
        return current;
    }

    /// Returns the certificate that a new connection gets.
    public X509Certificate certificate() {
        return refresh().certificate;
    }

    private X509ExtendedKeyManager managerOf(String alias) {
        Version latest = current;
        return (latest.alias.equals(alias) ? latest : previous).manager;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal[] issuers, SSLEngine engine) {
        return refresh().manager.chooseEngineServerAlias(keyType, issuers, engine);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return refresh().manager.chooseServerAlias(keyType, issuers, socket);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        return refresh().manager.getServerAliases(keyType, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return managerOf(alias).getCertificateChain(alias);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return managerOf(alias).getPrivateKey(alias);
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
}
