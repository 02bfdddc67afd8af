package io.mainstay.registry.command;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance.Endpoint;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.command.RegistryCommand.Amend;
import io.mainstay.registry.command.RegistryCommand.Cancel;
import io.mainstay.registry.command.RegistryCommand.ClearOverride;
import io.mainstay.registry.command.RegistryCommand.EnableProtection;
import io.mainstay.registry.command.RegistryCommand.Evict;
import io.mainstay.registry.command.RegistryCommand.Override;
import io.mainstay.registry.command.RegistryCommand.OverrideWeight;
import io.mainstay.registry.command.RegistryCommand.PutMetadata;
import io.mainstay.registry.command.RegistryCommand.PutSettings;
import io.mainstay.registry.command.RegistryCommand.Register;

import java.nio.ByteBuffer;
import java.util.SortedMap;

/// Encodes and decodes registry commands. Each is a kind byte followed by the fields in record
/// order, as written by [RegistryFieldWriter].
public final class RegistryCommandCodec {

    /// The format level of the commands that every release reads.
    public static final int VERSION = 1;

    private static final int REGISTER = 1;
    private static final int CANCEL = 2;
    private static final int EVICT = 3;
    private static final int OVERRIDE = 4;
    private static final int CLEAR_OVERRIDE = 5;
    private static final int PUT_METADATA = 6;
    private static final int ENABLE_PROTECTION = 7;
    private static final int OVERRIDE_WEIGHT = 8;
    private static final int AMEND = 9;
    private static final int PUT_SETTINGS = 10;

    private RegistryCommandCodec() {}

    /// Returns the format level that a command needs.
    public static int levelOf(RegistryCommand command) {
        return switch (command) {
            case Register(InstanceRegistration registration) ->
                    registration.lease().isPersistent() ? FormatLevel.V0_3 : VERSION;
            case Amend _, PutSettings _ -> FormatLevel.V0_3;
            case Cancel _,
                    Evict _,
                    Override _,
                    ClearOverride _,
                    PutMetadata _,
                    OverrideWeight _,
                    EnableProtection _ ->
                    VERSION;
        };
    }

    public static ByteBuffer encode(RegistryCommand command) {
        RegistryFieldWriter out = new RegistryFieldWriter(command instanceof Register ? 768 : 128);
        switch (command) {
            case Register(InstanceRegistration registration) -> {
                out.number(REGISTER);
                writeRegistration(out, registration);
            }
            case Cancel(InstanceKey key) -> out.number(CANCEL).key(key);
            case Evict(InstanceKey key, long registration) ->
                    out.number(EVICT).key(key).number(registration);
            case Override(InstanceKey key, ServiceInstanceStatus status) ->
                    out.number(OVERRIDE).key(key).status(status);
            case ClearOverride(InstanceKey key, ServiceInstanceStatus declared) ->
                    out.number(CLEAR_OVERRIDE).key(key).status(declared);
            case PutMetadata(InstanceKey key, SortedMap<String, String> entries) ->
                    out.number(PUT_METADATA).key(key).map(entries);
            // Add 1, because numbers are unsigned.
            case OverrideWeight(InstanceKey key, int weight) ->
                    out.number(OVERRIDE_WEIGHT).key(key).number(weight + 1);
            case EnableProtection(boolean enabled) -> out.number(ENABLE_PROTECTION).flag(enabled);
            case Amend(var key, long revision, var declared, var overrides) -> {
                out.number(AMEND).key(key).number(revision).status(declared);
                out.number(overrides.weight() + 1).text(overrides.exactWeight());
                out.status(overrides.status()).map(overrides.metadata());
            }
            case PutSettings(String namespace, String service, var entries) ->
                    out.number(PUT_SETTINGS).text(namespace).text(service).map(entries);
        }
        return out.finish();
    }

    public static RegistryCommand decode(int version, ByteBuffer bytes, StringPool stringPool) {
        Check.that(
                version == VERSION || version == FormatLevel.V0_3,
                "Unsupported registry command version %d",
                version);
        RegistryFieldReader in = new RegistryFieldReader(bytes, stringPool);
        int kind = (int) in.number();
        RegistryCommand command =
                switch (kind) {
                    case REGISTER -> new Register(readRegistration(in));
                    case CANCEL -> new Cancel(in.key());
                    case EVICT -> new Evict(in.key(), in.number());
                    case OVERRIDE -> new Override(in.key(), in.status());
                    case CLEAR_OVERRIDE -> new ClearOverride(in.key(), in.status());
                    case PUT_METADATA -> new PutMetadata(in.key(), in.map());
                    case OVERRIDE_WEIGHT -> new OverrideWeight(in.key(), (int) in.number() - 1);
                    case ENABLE_PROTECTION -> new EnableProtection(in.flag());
                    case AMEND ->
                            new Amend(
                                    in.key(),
                                    in.number(),
                                    in.status(),
                                    new InstanceOverrides(
                                            (int) in.number() - 1,
                                            in.text(),
                                            in.statusOrNull(),
                                            in.map()));
                    case PUT_SETTINGS -> new PutSettings(in.text(), in.text(), in.map());
                    default ->
                            throw new Check.InvariantViolation(
                                    "Unknown registry command kind " + kind);
                };
        Check.that(!in.hasMore(), "Trailing bytes after registry command of kind %d", kind);
        return command;
    }

    private static void writeRegistration(RegistryFieldWriter out, InstanceRegistration r) {
        out.key(r.key()).text(r.holder()).text(r.host()).text(r.ip());
        out.endpoint(r.port()).endpoint(r.securePort()).text(r.vip()).text(r.secureVip());
        out.text(r.zone()).number(r.weight());
        out.map(r.labels()).map(r.metadata()).map(r.attributes());
        out.status(r.declared()).status(r.override()).lease(r.lease()).number(r.ownerStampMs());
    }

    private static InstanceRegistration readRegistration(RegistryFieldReader in) {
        InstanceKey key = in.key();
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
        return new InstanceRegistration(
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
                in.number());
    }
}
