package io.mainstay.kernel.runtime;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.kernel.rpc.RpcMethod.Codec;

/// The response to a [ServiceRequest].
///
/// ```
/// 1 applied    | reply
/// 2 rejected   | reason | message
/// 3 unknown    | message
/// 4 not served
/// 5 large      | id | bytes
/// ```
@SuppressWarnings("ArrayRecordComponent")
sealed interface ServiceResponse {

    record Applied(byte[] reply) implements ServiceResponse {}

    record Rejected(Reason reason, String message) implements ServiceResponse {}

    record Unknown(String message) implements ServiceResponse {}

    /// The node did not execute the request, usually because it has no replica; another may.
    record NotServed() implements ServiceResponse {}

    /// The request was applied, and its reply must be fetched; see [LargeResponses].
    record Large(long id, int bytes) implements ServiceResponse {}

    Codec<ServiceResponse> CODEC = Codec.ofFields(ServiceResponse::write, ServiceResponse::read);

    private static void write(FieldWriter out, ServiceResponse response) {
        switch (response) {
            case Applied(byte[] reply) -> out.number(1).bytes(reply);
            case Rejected(Reason reason, String message) ->
                    out.number(2).number(reason.number()).text(message);
            case Unknown(String message) -> out.number(3).text(message);
            case NotServed _ -> out.number(4);
            case Large(long id, int bytes) -> out.number(5).number(id).number(bytes);
        }
    }

    private static ServiceResponse read(FieldReader in) {
        int kind = (int) in.number();
        return switch (kind) {
            case 1 -> new Applied(in.bytes());
            case 2 -> new Rejected(NumberedEnum.of(Reason.class, (int) in.number()), in.text());
            case 3 -> new Unknown(in.text());
            case 4 -> new NotServed();
            case 5 -> new Large(in.number(), (int) in.number());
            default -> throw new IllegalArgumentException("unknown service response type " + kind);
        };
    }
}
