package io.mainstay.registry.shard;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.registry.api.RegistryConflict;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.Stream;

/// The reply of a [RegistryMachine], as sent to a node without a replica.
///
/// @param reason the code of a rejection; empty if the command was applied
@Encoded
public record WriteReply(long revision, String reason, String message) {
    public static final FieldCodec<WriteReply> CODEC = FieldCodec.of(WriteReply.class);

    static final Codec<Result<Long>> OF_RESULT =
            new Codec<>() {
                @Override
                public ByteBuffer encode(Result<Long> result) {
                    return CODEC.encode(
                            new WriteReply(
                                    result.orElse(0L),
                                    result instanceof Result.Rejected<Long> rejected
                                            ? rejected.reason().code()
                                            : "",
                                    result.message()));
                }

                @Override
                public Result<Long> decode(ByteBuffer bytes) {
                    return CODEC.decode(bytes).toResult();
                }
            };

    private Result<Long> toResult() {
        return reason.isEmpty()
                ? new Result.Applied<>(revision)
                : new Result.Rejected<>(
                        Stream.<Result.Reason[]>of(
                                        Result.Kind.values(),
                                        RegistryConflict.values(),
                                        WriteCondition.Failure.values())
                                .flatMap(Arrays::stream)
                                .filter(each -> each.code().equals(reason))
                                .findFirst()
                                .orElse(Result.Kind.CONFLICT),
                        message);
    }
}
