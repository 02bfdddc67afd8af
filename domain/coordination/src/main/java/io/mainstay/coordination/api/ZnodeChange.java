package io.mainstay.coordination.api;

import io.mainstay.common.codec.Biased;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.kernel.group.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// One change to a znode that a client requests, like ZooKeeper's `Op`. Only its size has been
/// validated.
public sealed interface ZnodeChange {

    String path();

    /// @param ttlMs the TTL for TTL modes, otherwise 0
    @Tag(1)
    record Create(String path, byte @Nullable [] data, List<Acl> acl, CreateMode mode, long ttlMs)
            implements ZnodeChange {}

    /// @param version the expected version, or -1 for any
    @Tag(2)
    record Delete(String path, @Biased(1) int version) implements ZnodeChange {}

    @Tag(3)
    record SetData(String path, byte @Nullable [] data, @Biased(1) int version)
            implements ZnodeChange {}

    @Tag(4)
    record SetAcl(String path, List<Acl> acl, @Biased(1) int version) implements ZnodeChange {}

    /// Changes nothing, and fails if the znode has a different version.
    @Tag(5)
    record CheckVersion(String path, @Biased(1) int version) implements ZnodeChange {}

    /// Changes nothing, and fails like [CheckVersion] if the znode was created at another zxid. A version
    /// cannot show that, because it starts at 0 again.
    @Tag(6)
    @Since(FormatLevel.V0_4)
    record CheckCreation(String path, long czxid) implements ZnodeChange {}
}
