package io.mainstay.topics.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.KafkaAcl;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Removes some ACLs, then adds others. Encoded as two length-prefixed lists.
public record AclCommand(List<KafkaAcl> added, List<KafkaAcl> removed) {

    /// The format level that introduced this command.
    public static final int LEVEL = FormatLevel.CLUSTERS;

    private static final int FIELDS = 7;

    public ByteBuffer encode() {
        FieldWriter out = new FieldWriter(128);
        write(added, out);
        write(removed, out);
        return out.finish();
    }

    public static AclCommand decode(int version, ByteBuffer bytes) {
        FormatLevel.requireSupported(version);
        FieldReader in = new FieldReader(bytes);
        return new AclCommand(read(in), read(in));
    }

    /// Also used for snapshots.
    public static void write(Collection<KafkaAcl> acls, FieldWriter out) {
        out.number(acls.size());
        for (KafkaAcl acl : acls) {
            out.number(acl.resource()).number(acl.pattern()).text(acl.name());
            out.text(acl.principal()).text(acl.host());
            out.number(acl.operation()).number(acl.permission());
        }
    }

    public static List<KafkaAcl> read(FieldReader in) {
        List<KafkaAcl> acls = new ArrayList<>();
        for (int left = in.count(FIELDS); left > 0; left--) {
            acls.add(
                    new KafkaAcl(
                            (byte) in.number(),
                            (byte) in.number(),
                            in.text(),
                            in.text(),
                            in.text(),
                            (byte) in.number(),
                            (byte) in.number()));
        }
        return acls;
    }
}
