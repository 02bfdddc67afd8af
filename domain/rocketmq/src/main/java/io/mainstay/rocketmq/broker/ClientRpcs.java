package io.mainstay.rocketmq.broker;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.rocketmq.api.GroupMember;

import java.util.ArrayList;
import java.util.List;

/// The calls between nodes about their connected clients.
final class ClientRpcs {
    /// Short, because pulls wait for it. Clients register with every node that they can reach.
    private static final long MEMBERS_TIMEOUT_MS = 500;

    private static final long CLIENT_TIMEOUT_MS = 10_000;

    /// @param ageMs the time since the member's heartbeat
    record Sighting(GroupMember member, long ageMs) {}

    /// @param frame a request of the remoting protocol
    @SuppressWarnings("ArrayRecordComponent")
    record ClientRequest(GroupKey group, String clientId, byte[] frame) {}

    private static final RpcMethod.Codec<GroupKey> KEY =
            RpcMethod.Codec.ofFields(ClientRpcs::write, ClientRpcs::readKey);

    static final RpcMethod<GroupKey, List<Sighting>> MEMBERS =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_MEMBERS,
                    MEMBERS_TIMEOUT_MS,
                    KEY,
                    RpcMethod.Codec.ofFields(
                            ClientRpcs::writeSightings, ClientRpcs::readSightings));

    static final RpcMethod<GroupKey, Boolean> MEMBERS_CHANGED =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_MEMBERS_CHANGED,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    KEY,
                    RpcMethod.ACK);

    /// The response is the client's frame, or empty if the client is not connected or did not respond.
    static final RpcMethod<ClientRequest, byte[]> CLIENT_REQUEST =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_CLIENT_REQUEST,
                    CLIENT_TIMEOUT_MS,
                    RpcMethod.Codec.ofFields(
                            (out, request) ->
                                    write(out, request.group)
                                            .text(request.clientId)
                                            .bytes(request.frame),
                            in -> new ClientRequest(readKey(in), in.text(), in.bytes())),
                    RpcMethod.Codec.ofFields(FieldWriter::bytes, FieldReader::bytes));

    private ClientRpcs() {}

    private static FieldWriter write(FieldWriter out, GroupKey key) {
        return out.text(key.namespace()).text(key.name()).flag(key.ofProducers());
    }

    private static GroupKey readKey(FieldReader in) {
        return new GroupKey(in.text(), in.text(), in.flag());
    }

    private static void writeSightings(FieldWriter out, List<Sighting> sightings) {
        out.number(sightings.size());
        for (Sighting sighting : sightings) {
            GroupMember member = sighting.member;
            out.number(member.subscriptions().size());
            member.subscriptions()
                    .forEach(
                            each ->
                                    out.text(each.topic())
                                            .text(each.type())
                                            .text(each.expression()));
            out.text(member.clientId()).text(member.address()).text(member.language());
            out.number(member.version()).number(member.kind().number()).flag(member.isBroadcast());
            out.text(member.consumeFrom()).number(sighting.ageMs);
        }
    }

    private static List<Sighting> readSightings(FieldReader in) {
        List<Sighting> sightings = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            sightings.add(new Sighting(readMember(in), in.number()));
        }
        return sightings;
    }

    private static GroupMember readMember(FieldReader in) {
        List<GroupMember.Subscription> subscriptions = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            subscriptions.add(new GroupMember.Subscription(in.text(), in.text(), in.text()));
        }
        return new GroupMember(
                in.text(),
                in.text(),
                in.text(),
                (int) in.number(),
                NumberedEnum.of(GroupMember.Kind.class, in.number()),
                in.flag(),
                in.text(),
                subscriptions);
    }
}
