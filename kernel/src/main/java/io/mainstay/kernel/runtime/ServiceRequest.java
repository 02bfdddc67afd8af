package io.mainstay.kernel.runtime;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Tag;

/// A write, a read or a leader call that a node sends to a replica on another node.
@SuppressWarnings("ArrayRecordComponent")
@Encoded
sealed interface ServiceRequest {

    FieldCodec<ServiceRequest> CODEC = FieldCodec.of(ServiceRequest.class);

    int group();

    @Tag(1)
    record Write(int group, int machine, int level, boolean freesSpace, byte[] command)
            implements ServiceRequest {}

    @Tag(2)
    record Read(int group, int machine, int query, byte[] request) implements ServiceRequest {}

    /// See [LeaderCalls].
    @Tag(3)
    record Call(int group, int method, byte[] request) implements ServiceRequest {}
}
