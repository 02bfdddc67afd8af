package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.peer.PeerKeys;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Map;
import java.util.TreeMap;

/// The response to an accepted [JoinRequest]: everything that the new node needs to start.
///
/// @param node the new node's raft id
/// @param services the number of `SERVICES` groups in the cluster
/// @param queues the number of `DATA` groups, counted from the first, of which the node gets
///     replicas
/// @param others the addresses of the other members, by node id
record JoinResponse(
        String cluster,
        int node,
        int services,
        int queues,
        PeerKeys keys,
        Map<Integer, String> others) {

    private static final int VERSION = 1;

    ByteBuffer encode() throws GeneralSecurityException {
        FieldWriter out =
                new FieldWriter(4_000)
                        .number(VERSION)
                        .text(cluster)
                        .number(node)
                        .number(services)
                        .bytes(keys.certificate().getEncoded())
                        .bytes(keys.key().getEncoded())
                        .bytes(keys.authority().getEncoded())
                        .number(others.size());
        others.forEach((id, address) -> out.number(id).text(address));
        out.number(queues);
        return out.finish();
    }

    static JoinResponse decode(ByteBuffer bytes) throws GeneralSecurityException {
        FieldReader in = new FieldReader(bytes);
        in.number();
        String cluster = in.text();
        int node = (int) in.number();
        int services = (int) in.number();
        byte[] certificate = in.bytes();
        PKCS8EncodedKeySpec key = new PKCS8EncodedKeySpec(in.bytes());
        PeerKeys keys =
                new PeerKeys(
                        PeerKeys.certificate(certificate),
                        KeyFactory.getInstance("EC").generatePrivate(key),
                        PeerKeys.certificate(in.bytes()));
        Map<Integer, String> others = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            others.put((int) in.number(), in.text());
        }
        return new JoinResponse(cluster, node, services, (int) in.number(), keys, others);
    }
}
