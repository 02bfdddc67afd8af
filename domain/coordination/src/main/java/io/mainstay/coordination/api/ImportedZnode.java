package io.mainstay.coordination.api;

import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.Znode;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A znode of another ZooKeeper, with the stat that it had there.
///
/// @param owner see [Znode#owner]; never a session
public record ImportedZnode(
        String path,
        byte @Nullable [] data,
        List<Acl> acl,
        long owner,
        Znode.Stamps stamps,
        Znode.Versions versions) {}
