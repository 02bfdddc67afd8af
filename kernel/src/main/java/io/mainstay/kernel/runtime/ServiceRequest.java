package io.mainstay.kernel.runtime;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.rpc.RpcMethod.Codec;

/// A write, a read or a leader call that a node sends to a replica on another node.
///
/// ```
/// 1 write | group | machine | format level | frees space | command
/// 2 read  | group | machine | query number | request
/// 3 call  | group | method number | request
/// ```
@SuppressWarnings("ArrayRecordComponent")
sealed interface ServiceRequest {

    int group();

    record Write(int group, int machine, int level, boolean freesSpace, byte[] command)
            implements ServiceRequest {}

    record Read(int group, int machine, int query, byte[] request) implements ServiceRequest {}

    /// See [LeaderCalls].
    record Call(int group, int method, byte[] request) implements ServiceRequest {}

    Codec<ServiceRequest> CODEC = Codec.ofFields(ServiceRequest::write, ServiceRequest::read);

    private static void write(FieldWriter out, ServiceRequest request) {
        switch (request) {
            case Write(int group, int machine, int level, boolean freesSpace, byte[] command) ->
                    out.number(1)
                            .number(group)
                            .number(machine)
                            .number(level)
                            .flag(freesSpace)
                            .bytes(command);
            case Read(int group, int machine, int query, byte[] arguments) ->
                    out.number(2).number(group).number(machine).number(query).bytes(arguments);
            case Call(int group, int method, byte[] arguments) ->
                    out.number(3).number(group).number(method).bytes(arguments);
        }
    }

    private static ServiceRequest read(FieldReader in) {
        int kind = (int) in.number();
        int group = (int) in.number();
        int target = (int) in.number();
        return switch (kind) {
            case 1 -> new Write(group, target, (int) in.number(), in.flag(), in.bytes());
            case 2 -> new Read(group, target, (int) in.number(), in.bytes());
            case 3 -> new Call(group, target, in.bytes());
            default -> throw new IllegalArgumentException("unknown service request type " + kind);
        };
    }
}
