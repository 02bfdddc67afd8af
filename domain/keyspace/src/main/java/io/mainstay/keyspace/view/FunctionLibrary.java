package io.mainstay.keyspace.view;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.collection.Weighted;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A library from `FUNCTION LOAD`, with the functions that its source registers.
@Encoded
public record FunctionLibrary(String name, byte[] source, String sha, List<Declaration> functions)
        implements Weighted {
    static final FieldCodec<FunctionLibrary> CODEC = FieldCodec.of(FunctionLibrary.class);

    @Encoded
    public record Declaration(String name, @Nullable String description, List<String> flags) {}

    @Override
    public long usedBytes() {
        long bytes = 240L + name.length() + source.length;
        for (Declaration function : functions) {
            bytes +=
                    160L
                            + function.name.length()
                            + 64L * function.flags.size()
                            + (function.description == null ? 0 : function.description.length());
        }
        return bytes;
    }
}
