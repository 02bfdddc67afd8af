package io.mainstay.configuration.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.CodedBy;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/// The bytes of a document, exactly as published. Immutable.
@CodedBy(DocumentContent.class)
public final class DocumentContent {
    public static final DocumentContent EMPTY = of("");

    private final byte[] bytes;

    /// Computed on first use; the race is benign.
    private @Nullable String md5;

    private DocumentContent(byte[] bytes) {
        this.bytes = bytes;
    }

    /// Takes ownership of the array.
    public static DocumentContent wrap(byte[] bytes) {
        return new DocumentContent(bytes);
    }

    public static DocumentContent of(String text) {
        return wrap(text.getBytes(UTF_8));
    }

    public static void write(FieldWriter out, DocumentContent content) {
        out.bytes(content.bytes);
    }

    public static DocumentContent read(FieldReader in) {
        return wrap(in.bytes());
    }

    /// Returns the array itself, which the caller must not modify.
    public byte[] bytes() {
        return bytes;
    }

    public int size() {
        return bytes.length;
    }

    /// Decodes the bytes as UTF-8. Lossless for a stored content, which [#isUtf8].
    public String text() {
        return new String(bytes, UTF_8);
    }

    /// Returns the text for a parser, without the byte order mark that is stored with it.
    public String textWithoutMark() {
        String text = text();
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /// Whether the bytes are valid UTF-8. Other contents are rejected: every protocol carries text, and
    /// a client whose MD5 of that text differs from ours would reload it forever.
    public boolean isUtf8() {
        return Arrays.equals(bytes, text().getBytes(UTF_8));
    }

    /// Returns the MD5 of the bytes in lowercase hex.
    public String md5() {
        String known = md5;
        if (known == null) {
            try {
                known = HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes));
            } catch (NoSuchAlgorithmException impossible) {
                throw new IllegalStateException(impossible);
            }
            md5 = known;
        }
        return known;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DocumentContent content && Arrays.equals(bytes, content.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return bytes.length + " bytes";
    }
}
