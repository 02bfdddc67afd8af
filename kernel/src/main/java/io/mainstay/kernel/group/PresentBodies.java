package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.Unchecked;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/// The bodies of a group over its rebuilds, each of which makes new ones.
record PresentBodies(Supplier<Bodies> present) implements Bodies {

    @Override
    public @Nullable ByteBuffer cached(long address, int bytes) {
        return present.get().cached(address, bytes);
    }

    @Override
    public ByteBuffer read(long address, int bytes) throws IOException {
        return present.get().read(address, bytes);
    }

    @Override
    public @Nullable Unchecked unchecked(long address, int bytes) {
        return present.get().unchecked(address, bytes);
    }
}
