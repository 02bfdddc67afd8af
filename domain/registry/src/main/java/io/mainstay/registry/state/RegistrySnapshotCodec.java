package io.mainstay.registry.state;

import io.mainstay.common.Check;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.RegistryFieldReader;
import io.mainstay.registry.command.RegistryFieldWriter;
import io.mainstay.registry.command.StringPool;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/// Encodes and decodes the snapshot of a [RegistryMachine].
///
/// ```
/// protection enabled (1) | settings | retained overrides | slot ownership
/// | per service: namespace, service, revision, count, instances
/// ```
/// Services and instances are sorted by name, so equal states produce equal bytes. Version 1 has
/// no settings and no persistent instances, version 2 no retained overrides, and version 3 no slots.
final class RegistrySnapshotCodec {
    static final int VERSION = 4;
    private static final int RETAINED_VERSION = 3;
    private static final int SETTINGS_VERSION = 2;
    private static final int FIRST_VERSION = 1;

    /// The state besides the instances.
    record Header(
            boolean protectionEnabled,
            ServiceSettingsTable settings,
            List<RetainedOverrideTable.Row> retained,
            @Nullable SlotOwnership ownership) {}

    /// The number of bytes buffered before a write to the sink.
    private static final int CHUNK_BYTES = 64 << 10;

    private RegistrySnapshotCodec() {}

    /// Returns the version to write. Version 4 needs a slot ownership, which a group has only after
    /// it has taken part in a slot move.
    static int versionOf(Header header) {
        return header.ownership() == null ? RETAINED_VERSION : VERSION;
    }

    static void write(
            Header header, SortedMap<ServiceName, RegisteredService> services, SnapshotSink sink) {
        RegistryFieldWriter out = new RegistryFieldWriter(CHUNK_BYTES + 4096);
        out.flag(header.protectionEnabled());
        header.settings().write(out);
        out.count(header.retained().size());
        for (RetainedOverrideTable.Row row : header.retained()) {
            RetainedOverrideTable.Row.CODEC.write(out, row);
            sink.writeIfFull(out);
        }
        if (header.ownership() != null) {
            SlotOwnership.CODEC.write(out, header.ownership());
        }
        for (Map.Entry<ServiceName, RegisteredService> entry : services.entrySet()) {
            RegisteredService service = entry.getValue();
            out.text(entry.getKey().namespace()).text(entry.getKey().service());
            out.number(service.revision).number(service.instances().size());
            for (RegisteredInstance instance : service.instances()) {
                InstanceCodec.write(out, instance);
                if (out.bytesWritten() >= CHUNK_BYTES) {
                    sink.write(out.take());
                }
            }
        }
        if (out.bytesWritten() > 0) {
            sink.write(out.finish());
        }
    }

    /// Fills `services` and returns the rest of the state.
    static Header read(
            int version,
            StoredInput section,
            StringPool stringPool,
            SortedMap<ServiceName, RegisteredService> services) {
        Check.that(
                version >= FIRST_VERSION && version <= VERSION,
                "Unsupported registry snapshot version %d",
                version);
        RegistryFieldReader in = new RegistryFieldReader(section, stringPool);
        Header header =
                new Header(
                        in.flag(),
                        version > FIRST_VERSION
                                ? ServiceSettingsTable.read(in)
                                : ServiceSettingsTable.EMPTY,
                        version > SETTINGS_VERSION
                                ? RetainedOverrideTable.Row.CODEC.readAll(in)
                                : List.of(),
                        version > RETAINED_VERSION ? SlotOwnership.CODEC.read(in) : null);
        while (in.hasMore()) {
            String namespace = in.text();
            ServiceName name = new ServiceName(namespace, in.text());
            RegisteredService service = new RegisteredService();
            service.revision = in.number();
            int count = in.count(20);
            for (int i = 0; i < count; i++) {
                service.put(InstanceCodec.read(in, name));
            }
            services.put(name, service);
        }
        return header;
    }

    /// Returns two independent checksums over the snapshot's bytes.
    static long digest(Header header, SortedMap<ServiceName, RegisteredService> services) {
        CRC32C low = new CRC32C();
        CRC32 high = new CRC32();
        write(
                header,
                services,
                bytes -> {
                    low.update(bytes.duplicate());
                    high.update(bytes);
                });
        return high.getValue() << 32 | low.getValue();
    }
}
