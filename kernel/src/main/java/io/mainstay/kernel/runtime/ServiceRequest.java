package io.mainstay.kernel.runtime;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.rpc.RpcMethod.Codec;

/// A write or a read that a node sends to a replica on another node.
///
/// ```
/// 1 write | group | machine | format level | frees space | command
/// 2 read  | group | machine | query number | request
/// ```
@SuppressWarnings("ArrayRecordComponent")
sealed interface ServiceRequest {

    int group();

    /// See [io.mainstay.kernel.group.MachineId#number].
    int machine();

    record Write(int group, int machine, int level, boolean freesSpace, byte[] command)
            implements ServiceRequest {}

    record Read(int group, int machine, int query, byte[] request) implements ServiceRequest {}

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
        }
    }

    private static ServiceRequest read(FieldReader in) {
        int kind = (int) in.number();
        int group = (int) in.number();
        int machine = (int) in.number();
        return switch (kind) {
            case 1 -> new Write(group, machine, (int) in.number(), in.flag(), in.bytes());
            case 2 -> new Read(group, machine, (int) in.number(), in.bytes());
            default -> throw new IllegalArgumentException("unknown service request type " + kind);
        };
    }
}
