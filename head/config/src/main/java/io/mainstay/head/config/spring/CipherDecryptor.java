package io.mainstay.head.config.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.platform.OperatorFile;
import io.mainstay.platform.TextDecoder;

import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/// Decrypts `{cipher}` values in the formats of Spring Security's default text encryptors. Thread-safe.
///
/// ```
/// symmetric  hex of: IV (16) | AES-256-CBC, with a key derived from the secret
/// RSA        Base64 of: length (2) | a random secret, RSA PKCS #1 | IV (16) | AES-256-CBC as above
/// ```
final class CipherDecryptor {
    static final String SETTING = "spring-config.decrypt-key-file";
    static final String ANONYMOUS_SETTING = "spring-config.decrypt-for-anonymous";
    private static final String PREFIX = "{cipher}";

    /// Options such as `{key:NAME}` select a key of a key store. A single key ignores them.
    private static final Pattern PREFIXES = Pattern.compile("^\\{cipher}(?:\\{[^{}]*+})*+");

    private static final byte[] SALT = HexFormat.of().parseHex("deadbeef");
    private static final int ITERATIONS = 1_024;
    private static final int BLOCK_BYTES = 16;
    private static final int MAX_FILE_BYTES = 64 << 10;

    /// An RSA decryption takes as long as parsing this many characters.
    private static final int RSA_COST_CHARS = 16 << 10;

    private static final Pattern PEM =
            Pattern.compile("-----BEGIN (RSA )?PRIVATE KEY-----(.+?)-----END", Pattern.DOTALL);

    private final Key key;

    private CipherDecryptor(Key key) {
        this.key = key;
    }

    /// Reads an RSA key in PEM, or else a symmetric secret.
    static CipherDecryptor read(Path file) throws IOException {
        try {
            String text = TextDecoder.decode(new OperatorFile(file).read(MAX_FILE_BYTES)).strip();
            Matcher pem = PEM.matcher(text);
            if (pem.find()) {
                byte[] encoded = Base64.getMimeDecoder().decode(pem.group(2));
                return new CipherDecryptor(
                        KeyFactory.getInstance("RSA")
                                .generatePrivate(
                                        new PKCS8EncodedKeySpec(
                                                pem.group(1) == null
                                                        ? encoded
                                                        : toPkcs8(encoded))));
            }
            if (text.isEmpty() || text.contains("-----BEGIN")) {
                throw new IOException(
                        "expected a secret in UTF-8, or an unencrypted RSA private key in PEM");
            }
            return new CipherDecryptor(derive(text));
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw new IOException("%s: cannot use %s: %s".formatted(SETTING, file, e), e);
        }
    }

    private static byte[] toPkcs8(byte[] pkcs1) throws IOException {
        return new PrivateKeyInfo(
                        new AlgorithmIdentifier(
                                PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE),
                        ASN1Sequence.getInstance(pkcs1))
                .getEncoded();
    }

    private static Key derive(String secret) throws GeneralSecurityException {
        return new SecretKeySpec(
                SecretKeyFactory.getInstance("PBKDF2WithHmacSHA1")
                        .generateSecret(new PBEKeySpec(secret.toCharArray(), SALT, ITERATIONS, 256))
                        .getEncoded(),
                "AES");
    }

    static boolean hasEncryptedValue(FlatPropertySource source) {
        return source.entries().values().stream()
                .anyMatch(entry -> entry.value().startsWith(PREFIX));
    }

    /// Like Config Server, moves a value that cannot be decrypted to `invalid.KEY`, so that no client
    /// takes the ciphertext for the value.
    FlatPropertySource decrypt(FlatPropertySource source, ExpansionBudget budget) {
        Map<String, PropertyEntry> entries = new LinkedHashMap<>(source.entries());
        for (PropertyEntry entry : source.entries().values()) {
            if (entry.value().startsWith(PREFIX)) {
                budget.charge(key instanceof PrivateKey ? RSA_COST_CHARS : 0);
                String text = decrypt(PREFIXES.matcher(entry.value()).replaceFirst(""));
                String name = text == null ? "invalid." + entry.key() : entry.key();
                String value = text == null ? "<n/a>" : text;
                entries.remove(entry.key());
                entries.put(name, new PropertyEntry(name, value, value, entry.line()));
            }
        }
        return new FlatPropertySource(source.name(), entries);
    }

    /// Returns null if the text is malformed, or was encrypted with another key.
    @Nullable String decrypt(String encrypted) {
        try {
            if (!(key instanceof PrivateKey)) {
                return decrypt(key, ByteBuffer.wrap(HexFormat.of().parseHex(encrypted)));
            }
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(encrypted));
            byte[] secret = new byte[Short.toUnsignedInt(bytes.getShort())];
            bytes.get(secret);
            Cipher rsa = Cipher.getInstance("RSA/ECB/PKCS1Padding");
            rsa.init(Cipher.DECRYPT_MODE, key);
            return decrypt(derive(HexFormat.of().formatHex(rsa.doFinal(secret))), bytes);
        } catch (GeneralSecurityException
                | CharacterCodingException
                | IllegalArgumentException
                | BufferUnderflowException invalid) {
            return null;
        }
    }

    private static String decrypt(Key aesKey, ByteBuffer bytes)
            throws GeneralSecurityException, CharacterCodingException {
        byte[] iv = new byte[BLOCK_BYTES];
        bytes.get(iv);
        Cipher aes = Cipher.getInstance("AES/CBC/PKCS5Padding");
        aes.init(Cipher.DECRYPT_MODE, aesKey, new IvParameterSpec(iv));
        return UTF_8.newDecoder()
                .decode(
                        ByteBuffer.wrap(
                                aes.doFinal(bytes.array(), bytes.position(), bytes.remaining())))
                .toString();
    }
}
