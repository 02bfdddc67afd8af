package io.mainstay.coordination.api;

import io.mainstay.coordination.tree.Acl;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// One change to a znode that a client requests, like ZooKeeper's `Op`. Only its size has been
/// validated.
public sealed interface ZnodeChange {

    String path();

    /// @param ttlMs the TTL for TTL modes, otherwise 0
    record Create(String path, byte @Nullable [] data, List<Acl> acl, CreateMode mode, long ttlMs)
            implements ZnodeChange {}

    /// @param version the expected version, or -1 for any
    record Delete(String path, int version) implements ZnodeChange {}

    record SetData(String path, byte @Nullable [] data, int version) implements ZnodeChange {}

    record SetAcl(String path, List<Acl> acl, int version) implements ZnodeChange {}

    /// Changes nothing, and fails if the znode has a different version.
    record CheckVersion(String path, int version) implements ZnodeChange {}
}
