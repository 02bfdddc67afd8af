package io.mainstay.coordination.api;

import io.mainstay.coordination.tree.Acl;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// One change that a client asks for. Nothing in it has been checked but its size.
public sealed interface ZnodeChange {

    String path();

    /// @param ttlMs for modes with a time to live, else 0
    record Create(
            String path, byte @Nullable [] data, List<Acl> acl, CreateMode mode, long ttlMs)
            implements ZnodeChange {}

    /// @param version that the znode must have; -1: any
    record Delete(String path, int version) implements ZnodeChange {}

    record SetData(String path, byte @Nullable [] data, int version) implements ZnodeChange {}

    record SetAcl(String path, List<Acl> acl, int version) implements ZnodeChange {}

    /// Changes nothing and fails if the version is another.
    record CheckVersion(String path, int version) implements ZnodeChange {}
}
