package io.mainstay.registry.state;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegisteredInstance.Endpoint;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.RegistryFieldReader;
import io.mainstay.registry.command.RegistryFieldWriter;

import java.util.SortedMap;

/// Encodes and decodes an instance in a snapshot, with the fields in record order. Namespace and
/// service are omitted, because they are written once per service.
final class InstanceCodec {
    private InstanceCodec() {}

    static void write(RegistryFieldWriter out, RegisteredInstance i) {
        out.text(i.key().instanceId()).text(i.holder()).text(i.host()).text(i.ip());
        out.endpoint(i.port()).endpoint(i.securePort()).text(i.vip()).text(i.secureVip());
        out.text(i.zone()).number(i.weight());
        out.map(i.labels()).map(i.metadata()).map(i.attributes());
        out.status(i.declared()).status(i.override()).lease(i.lease());
        out.number(i.registeredMs()).number(i.upSinceMs()).number(i.changedMs());
        out.number(i.ownerStampMs()).number(i.revision()).number(i.registration());
    }

    static RegisteredInstance read(RegistryFieldReader in, ServiceName name) {
        InstanceKey key = new InstanceKey(name.namespace(), name.service(), in.text());
        String holder = in.text();
        String host = in.text();
        String ip = in.text();
        Endpoint port = in.endpoint();
        Endpoint securePort = in.endpoint();
        String vip = in.text();
        String secureVip = in.text();
        String zone = in.text();
        int weight = (int) in.number();
        SortedMap<String, String> labels = in.map();
        SortedMap<String, String> metadata = in.map();
        SortedMap<String, String> attributes = in.map();
        ServiceInstanceStatus declared = in.status();
        ServiceInstanceStatus override = in.statusOrNull();
        LeaseTerms lease = in.lease();
        long registeredMs = in.number();
        long upSinceMs = in.number();
        long changedMs = in.number();
        long ownerStampMs = in.number();
        long revision = in.number();
        return new RegisteredInstance(
                key,
                holder,
                host,
                ip,
                port,
                securePort,
                vip,
                secureVip,
                zone,
                weight,
                labels,
                metadata,
                attributes,
                declared,
                override,
                lease,
                registeredMs,
                upSinceMs,
                changedMs,
                ownerStampMs,
                revision,
                in.number());
    }
}
