package io.mainstay.kernel.runtime;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.ProposalOutcome.Reason;

/// The response to a [ServiceRequest].
@SuppressWarnings("ArrayRecordComponent")
@Encoded
sealed interface ServiceResponse {

    FieldCodec<ServiceResponse> CODEC = FieldCodec.of(ServiceResponse.class);

    @Tag(1)
    record Applied(byte[] reply) implements ServiceResponse {}

    @Tag(2)
    record Rejected(Reason reason, String message) implements ServiceResponse {}

    @Tag(3)
    record Unknown(String message) implements ServiceResponse {}

    /// The node did not execute the request, usually because it has no replica; another may.
    @Tag(4)
    record NotServed() implements ServiceResponse {}

    /// The request was applied, and its reply must be fetched; see [LargeResponses].
    @Tag(5)
    record Large(long id, int bytes) implements ServiceResponse {}
}
