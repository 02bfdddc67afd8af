package io.mainstay.coordination.tree;

/// One entry of a [ZnodeAcl].
///
/// @param permissions a bit mask of [#READ] to [#ADMIN]
public record Acl(int permissions, AclIdentity identity) {

    public static final int READ = 1;
    public static final int WRITE = 2;
    public static final int CREATE = 4;
    public static final int DELETE = 8;
    public static final int ADMIN = 16;
    public static final int ALL = 31;
}
