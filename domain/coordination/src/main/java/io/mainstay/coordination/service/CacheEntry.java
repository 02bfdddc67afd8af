package io.mainstay.coordination.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// An entry of a shared cache, stored as the data of its key's znode: `kind · expiry · value`.
///
/// @param expiresAtMs the Unix time until which the entry is valid
record CacheEntry(Kind kind, long expiresAtMs, @Nullable String value) {

    enum Kind implements NumberedEnum {
        /// No value is cached and no load is in progress.
        NONE(0),
        /// A client is loading the value.
        TASK(1),
        TEXT(2);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    static final CacheEntry EMPTY = new CacheEntry(Kind.NONE, 0, null);

    byte[] encode() {
        String current = value;
        byte[] utf8 = current == null ? null : current.getBytes(StandardCharsets.UTF_8);
        ByteBuffer all =
                new FieldWriter(20 + (utf8 == null ? 0 : utf8.length))
                        .number(kind.number())
                        .number(expiresAtMs)
                        .bytesOrNull(utf8)
                        .finish();
        byte[] bytes = new byte[all.remaining()];
        all.get(bytes);
        return bytes;
    }

    static CacheEntry decode(byte @Nullable [] bytes) {
        if (bytes == null) {
            return EMPTY;
        }
        FieldReader in = new FieldReader(ByteBuffer.wrap(bytes));
        Kind kind = NumberedEnum.of(Kind.class, in.number());
        long expiresAtMs = in.number();
        byte[] utf8 = in.bytesOrNull();
        return new CacheEntry(
                kind, expiresAtMs, utf8 == null ? null : new String(utf8, StandardCharsets.UTF_8));
    }
}
