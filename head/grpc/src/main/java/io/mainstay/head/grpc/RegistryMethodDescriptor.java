package io.mainstay.head.grpc;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoUtils;
import io.mainstay.registry.v1.ClientFrame;

import java.io.ByteArrayInputStream;
import java.io.InputStream;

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
                    .setResponseMarshaller(new PreEncodedMarshaller())
                    .build();

    private RegistryMethodDescriptor() {}

    private static final class PreEncodedMarshaller implements Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new KnownLengthStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            throw new UnsupportedOperationException(
                    "The server only sends these frames and never parses them");
        }
    }

    private static final class KnownLengthStream extends ByteArrayInputStream
            implements KnownLength {
        KnownLengthStream(byte[] bytes) {
            super(bytes);
        }
    }
}
