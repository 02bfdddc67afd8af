package io.mainstay.head.http.coordination;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.coordination.tree.Znode;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.List;

/// A znode with its data, ACL and full stat.
record ExportedZnodeJson(
        @JsonUnwrapped ZnodeStatJson stat,
        long pzxid,
        int aclVersion,
        int childrenCreated,
        List<AclEntryJson> access,
        @Nullable String base64) {

    static ExportedZnodeJson of(String path, Znode node) {
        byte[] data = node.data();
        return new ExportedZnodeJson(
                ZnodeStatJson.of(path, node),
                node.pzxid(),
                node.aclVersion(),
                node.createdChildren(),
                node.acl().entries().stream().map(AclEntryJson::of).toList(),
                data == null ? null : Base64.getEncoder().encodeToString(data));
    }
}
