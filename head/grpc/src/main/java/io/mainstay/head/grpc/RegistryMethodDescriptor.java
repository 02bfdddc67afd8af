package io.mainstay.head.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoUtils;
import io.mainstay.head.rpc.BytesMarshaller;
import io.mainstay.registry.v1.ClientFrame;

/// The descriptor of `mainstay.registry.v1.Registry/Connect`. Responses are pre-encoded bytes,
/// which many streams may share.
final class RegistryMethodDescriptor {

    static final String SERVICE = "mainstay.registry.v1.Registry";

    static final MethodDescriptor<ClientFrame, byte[]> CONNECT =
            MethodDescriptor.<ClientFrame, byte[]>newBuilder()
                    .setType(MethodType.BIDI_STREAMING)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Connect"))
                    .setRequestMarshaller(
                            ProtoUtils.marshallerWithRecursionLimit(
                                    ClientFrame.getDefaultInstance(), 16))
                    .setResponseMarshaller(BytesMarshaller.INSTANCE)
                    .build();

    private RegistryMethodDescriptor() {}
}
