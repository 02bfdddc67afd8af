package io.mainstay.coordination.tree;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// One entry of a [ZnodeAcl].
///
/// @param permissions a bit mask of [#READ] to [#ADMIN]
@Encoded
public record Acl(int permissions, AclIdentity identity) {

    public static final FieldCodec<Acl> CODEC = FieldCodec.of(Acl.class);

    public static final int READ = 1;
    public static final int WRITE = 2;
    public static final int CREATE = 4;
    public static final int DELETE = 8;
    public static final int ADMIN = 16;
    public static final int ALL = 31;
}
