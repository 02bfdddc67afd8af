package io.mainstay.registry.relay;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.registry.api.ServiceName;

import java.nio.ByteBuffer;

/// Encodes and decodes a service name as namespace and service.
public final class ServiceNameCodec implements RpcMethod.Codec<ServiceName> {

    @Override
    public ByteBuffer write(ServiceName name) {
        return new FieldWriter(64).text(name.namespace()).text(name.service()).finish();
    }

    @Override
    public ServiceName read(ByteBuffer bytes) {
        FieldReader in = new FieldReader(bytes);
        String namespace = in.text();
        return new ServiceName(namespace, in.text());
    }
}
