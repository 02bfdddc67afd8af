package io.mainstay.kernel.placement;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/// The decision to create the keyspace's raft group.
///
/// @param cluster the id of the cluster that decided; a restored cluster has another one
/// @param voters the data directory id of each initial voter, by node
public record KeyspaceGroupSeed(String cluster, Map<Integer, String> voters) {
    public static final int LEVEL = FormatLevel.V0_3;

    public ByteBuffer encode() {
        FieldWriter out = new FieldWriter(256);
        write(out);
        return out.finish();
    }

    void write(FieldWriter out) {
        out.text(cluster).number(voters.size());
        new TreeMap<>(voters).forEach((node, directory) -> out.number(node).text(directory));
    }

    static KeyspaceGroupSeed read(FieldReader in) {
        String cluster = in.text();
        Map<Integer, String> voters = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            voters.put((int) in.number(), in.text());
        }
        return new KeyspaceGroupSeed(cluster, voters);
    }
}
