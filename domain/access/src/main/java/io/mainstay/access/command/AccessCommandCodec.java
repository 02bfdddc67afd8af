package io.mainstay.access.command;

import io.mainstay.access.command.AccessCommand.ClosePorts;
import io.mainstay.access.command.AccessCommand.CreateOrUpdateNamespace;
import io.mainstay.access.command.AccessCommand.OpenPorts;
import io.mainstay.access.command.AccessCommand.PutAccessKey;
import io.mainstay.access.command.AccessCommand.PutHome;
import io.mainstay.access.command.AccessCommand.PutMessagingUser;
import io.mainstay.access.command.AccessCommand.PutNamespaces;
import io.mainstay.access.command.AccessCommand.PutNetworkRules;
import io.mainstay.access.command.AccessCommand.PutPassword;
import io.mainstay.access.command.AccessCommand.PutRestrictedUser;
import io.mainstay.access.command.AccessCommand.PutTaggedUser;
import io.mainstay.access.command.AccessCommand.PutToken;
import io.mainstay.access.command.AccessCommand.PutUser;
import io.mainstay.access.command.AccessCommand.PutUserWithHome;
import io.mainstay.access.command.AccessCommand.PutVhostUser;
import io.mainstay.access.command.AccessCommand.RemoveAccessKey;
import io.mainstay.access.command.AccessCommand.RemoveNamespace;
import io.mainstay.access.command.AccessCommand.RemoveNetworkRules;
import io.mainstay.access.command.AccessCommand.RemoveToken;
import io.mainstay.access.command.AccessCommand.RemoveUser;
import io.mainstay.access.command.AccessCommand.UpgradeHash;
import io.mainstay.common.Check;
import io.mainstay.kernel.group.FormatLevel;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/// Encodes and decodes access commands. Version 1 is a kind byte followed by the fields in record
/// order; see [AccessFieldCodec].
///
/// ```
/// 1  PutUser            role (1 byte), name, password hash
/// 2  RemoveUser         name
/// 3  PutToken           user, label, digest
/// 4  RemoveToken        user, label
/// 5  PutPassword        name, password hash
/// 6  PutRestrictedUser  role (1 byte), name, namespaces, password hash
/// 7  PutNamespaces      name, namespaces
/// 8  PutTaggedUser      name, tags, password hash
/// 9  UpgradeHash        name, old hash, new hash
/// 10 PutMessagingUser   name, tags, password hash
/// 11 ClosePorts         ports (1 byte)
/// 12 OpenPorts          ports
///
/// At FormatLevel.V0_3:
/// 13 PutVhostUser             name, tags, password hash
/// 14 PutUserWithHome          role (1 byte), name, namespaces, home, password hash
/// 15 PutHome                  name, home
/// 16 CreateOrUpdateNamespace  name, quotas
/// 17 RemoveNamespace          name
/// 18 PutNetworkRules          rules
/// 19 RemoveNetworkRules       protocols (a count and numbers, 1 byte each), networks
/// 20 PutAccessKey             id, user, secret
/// 21 RemoveAccessKey          id
/// ```
/// The encoding of a kind never changes, so every existing log stays readable. A different encoding
/// needs a new kind.
public final class AccessCommandCodec {

    public static final int VERSION = 1;

    private AccessCommandCodec() {}

    /// Returns the format level of a command's encoding.
    public static int level(AccessCommand command) {
        return switch (command) {
            case PutVhostUser _,
                    PutUserWithHome _,
                    PutHome _,
                    PutAccessKey _,
                    RemoveAccessKey _,
                    CreateOrUpdateNamespace _,
                    RemoveNamespace _,
                    PutNetworkRules _,
                    RemoveNetworkRules _ ->
                    FormatLevel.V0_3;
            default -> VERSION;
        };
    }

    /// Returns whether a command is accepted while the disk is full.
    public static boolean freesSpace(AccessCommand command) {
        return switch (command) {
            case PutUser put -> false;
            case PutRestrictedUser put -> false;
            case PutNamespaces put -> false;
            case PutPassword put -> false;
            case PutToken put -> false;
            case PutTaggedUser put -> false;
            case PutMessagingUser put -> false;
            case PutVhostUser put -> false;
            case PutUserWithHome put -> false;
            case PutHome put -> false;
            case CreateOrUpdateNamespace put -> false;
            case RemoveNamespace remove -> true;
            case PutNetworkRules put -> false;
            case RemoveNetworkRules remove -> true;
            case ClosePorts close -> false;
            case OpenPorts open -> false;
            case UpgradeHash upgrade -> false;
            case RemoveUser remove -> true;
            case RemoveToken remove -> true;
            case PutAccessKey put -> false;
            case RemoveAccessKey remove -> true;
        };
    }

    public static ByteBuffer encode(AccessCommand command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(160);
        switch (command) {
            case PutUser put -> {
                out.write(1);
                out.write(put.role().number());
                AccessFieldCodec.string(out, put.name());
                AccessFieldCodec.string(out, put.passwordHash());
            }
            case RemoveUser remove -> {
                out.write(2);
                AccessFieldCodec.string(out, remove.name());
            }
            case PutToken put -> {
                out.write(3);
                AccessFieldCodec.string(out, put.user());
                AccessFieldCodec.string(out, put.label());
                AccessFieldCodec.string(out, put.digest());
            }
            case RemoveToken remove -> {
                out.write(4);
                AccessFieldCodec.string(out, remove.user());
                AccessFieldCodec.string(out, remove.label());
            }
            case PutPassword put -> {
                out.write(5);
                AccessFieldCodec.string(out, put.name());
                AccessFieldCodec.string(out, put.passwordHash());
            }
            case PutRestrictedUser put -> {
                out.write(6);
                out.write(put.role().number());
                AccessFieldCodec.string(out, put.name());
                AccessFieldCodec.strings(out, put.namespaces());
                AccessFieldCodec.string(out, put.passwordHash());
            }
            case PutNamespaces put -> {
                out.write(7);
                AccessFieldCodec.string(out, put.name());
                AccessFieldCodec.strings(out, put.namespaces());
            }
            case PutTaggedUser put -> {
                out.write(8);
                AccessFieldCodec.string(out, put.name());
                AccessFieldCodec.strings(out, put.tags());
                AccessFieldCodec.string(out, put.passwordHash());
            }
            case UpgradeHash upgrade -> {
                out.write(9);
                AccessFieldCodec.string(out, upgrade.name());
                AccessFieldCodec.string(out, upgrade.oldHash());
                AccessFieldCodec.string(out, upgrade.newHash());
            }
            case PutMessagingUser put -> {
                out.write(10);
                AccessFieldCodec.string(out, put.name());
                AccessFieldCodec.strings(out, put.tags());
                AccessFieldCodec.string(out, put.passwordHash());
            }
            case PutVhostUser put -> {
                out.write(13);
                AccessFieldCodec.string(out, put.name());
                AccessFieldCodec.strings(out, put.tags());
                AccessFieldCodec.string(out, put.passwordHash());
            }
            case PutUserWithHome put -> {
                out.write(14);
                out.write(put.role().number());
                AccessFieldCodec.string(out, put.name());
                AccessFieldCodec.strings(out, put.namespaces());
                AccessFieldCodec.string(out, put.home());
                AccessFieldCodec.string(out, put.passwordHash());
            }
            case PutHome put -> {
                out.write(15);
                AccessFieldCodec.string(out, put.name());
                AccessFieldCodec.string(out, put.home());
            }
            case CreateOrUpdateNamespace put -> {
                out.write(16);
                AccessFieldCodec.string(out, put.name());
                AccessFieldCodec.quotas(out, put.quotas());
            }
            case RemoveNamespace remove -> {
                out.write(17);
                AccessFieldCodec.string(out, remove.name());
            }
            case PutNetworkRules put -> {
                out.write(18);
                AccessFieldCodec.rules(out, put.rules());
            }
            case RemoveNetworkRules remove -> {
                out.write(19);
                AccessFieldCodec.protocols(out, remove.protocols());
                AccessFieldCodec.strings(out, remove.networks());
            }
            case PutAccessKey put -> {
                out.write(20);
                AccessFieldCodec.string(out, put.id());
                AccessFieldCodec.string(out, put.user());
                AccessFieldCodec.string(out, put.secret());
            }
            case RemoveAccessKey remove -> {
                out.write(21);
                AccessFieldCodec.string(out, remove.id());
            }
            case ClosePorts close -> {
                out.write(11);
                AccessFieldCodec.ports(out, close.ports());
            }
            case OpenPorts open -> {
                out.write(12);
                AccessFieldCodec.ports(out, open.ports());
            }
        }
        return ByteBuffer.wrap(out.toByteArray());
    }

    /// Decodes a command. Fails a check if the bytes are not a command of that version.
    public static AccessCommand decode(int version, ByteBuffer in) {
        Check.that(
                version == VERSION || version == FormatLevel.V0_3,
                "Unsupported access command version %d",
                version);
        int kind = in.get();
        return switch (kind) {
            case 1 -> {
                var role = AccessFieldCodec.role(in);
                yield new PutUser(AccessFieldCodec.string(in), role, AccessFieldCodec.string(in));
            }
            case 2 -> new RemoveUser(AccessFieldCodec.string(in));
            case 3 ->
                    new PutToken(
                            AccessFieldCodec.string(in),
                            AccessFieldCodec.string(in),
                            AccessFieldCodec.string(in));
            case 4 -> new RemoveToken(AccessFieldCodec.string(in), AccessFieldCodec.string(in));
            case 5 -> new PutPassword(AccessFieldCodec.string(in), AccessFieldCodec.string(in));
            case 6 -> {
                var role = AccessFieldCodec.role(in);
                yield new PutRestrictedUser(
                        AccessFieldCodec.string(in),
                        role,
                        AccessFieldCodec.strings(in),
                        AccessFieldCodec.string(in));
            }
            case 7 -> new PutNamespaces(AccessFieldCodec.string(in), AccessFieldCodec.strings(in));
            case 8 ->
                    new PutTaggedUser(
                            AccessFieldCodec.string(in),
                            AccessFieldCodec.strings(in),
                            AccessFieldCodec.string(in));
            case 9 ->
                    new UpgradeHash(
                            AccessFieldCodec.string(in),
                            AccessFieldCodec.string(in),
                            AccessFieldCodec.string(in));
            case 10 ->
                    new PutMessagingUser(
                            AccessFieldCodec.string(in),
                            AccessFieldCodec.strings(in),
                            AccessFieldCodec.string(in));
            case 11 -> new ClosePorts(AccessFieldCodec.ports(in));
            case 12 -> new OpenPorts(AccessFieldCodec.ports(in));
            case 13 ->
                    new PutVhostUser(
                            AccessFieldCodec.string(in),
                            AccessFieldCodec.strings(in),
                            AccessFieldCodec.string(in));
            case 14 -> {
                var role = AccessFieldCodec.role(in);
                yield new PutUserWithHome(
                        AccessFieldCodec.string(in),
                        role,
                        AccessFieldCodec.strings(in),
                        AccessFieldCodec.string(in),
                        AccessFieldCodec.string(in));
            }
            case 15 -> new PutHome(AccessFieldCodec.string(in), AccessFieldCodec.string(in));
            case 16 ->
                    new CreateOrUpdateNamespace(
                            AccessFieldCodec.string(in), AccessFieldCodec.quotas(in));
            case 17 -> new RemoveNamespace(AccessFieldCodec.string(in));
            case 18 -> new PutNetworkRules(AccessFieldCodec.rules(in));
            case 19 ->
                    new RemoveNetworkRules(
                            AccessFieldCodec.protocols(in), AccessFieldCodec.strings(in));
            case 20 ->
                    new PutAccessKey(
                            AccessFieldCodec.string(in),
                            AccessFieldCodec.string(in),
                            AccessFieldCodec.string(in));
            case 21 -> new RemoveAccessKey(AccessFieldCodec.string(in));
            default -> throw new Check.InvariantViolation("Unknown access command kind " + kind);
        };
    }
}
