package io.mainstay.topics.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import java.util.Comparator;

/// The resources that a [KafkaAcl] applies to. The fields are those of the ACL.
@Encoded
public record AclPattern(byte resource, byte pattern, String name)
        implements Comparable<AclPattern> {

    public static final FieldCodec<AclPattern> CODEC = FieldCodec.of(AclPattern.class);

    private static final Comparator<AclPattern> ORDER =
            Comparator.comparing(AclPattern::resource)
                    .thenComparing(AclPattern::name)
                    .thenComparing(AclPattern::pattern);

    public static AclPattern of(KafkaAcl acl) {
        return new AclPattern(acl.resource(), acl.pattern(), acl.name());
    }

    public AclPattern withName(String newName) {
        return new AclPattern(resource, pattern, newName);
    }

    /// Returns an entry that gives these resources an ACL, but applies to no client.
    public KafkaAcl toPlaceholder() {
        return new KafkaAcl(resource, pattern, name, "", "", KafkaAcl.ALL, KafkaAcl.DENY);
    }

    @Override
    public int compareTo(AclPattern other) {
        return ORDER.compare(this, other);
    }
}
