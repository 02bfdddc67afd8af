package io.mainstay.coordination.tree;

import java.util.zip.CRC32C;

/// Hashes a znode and its path, excluding its children. The sum over all znodes is the tree's
/// digest, which can therefore be updated incrementally.
final class ZnodeDigest {

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private ZnodeDigest() {}

    static long of(String path, Znode node) {
        long digest = mix(path.length(), path.hashCode());
        for (int i = 0; i < path.length(); i++) {
            digest = digest * 31 + path.charAt(i);
        }
        if (node.hasData()) {
            digest = mix(digest, node.readData(ZnodeDigest::of));
        }
        digest = mix(digest, node.czxid());
        digest = mix(digest, node.mzxid());
        digest = mix(digest, node.pzxid());
        digest = mix(digest, node.ctimeMs());
        digest = mix(digest, node.mtimeMs());
        digest = mix(digest, node.owner());
        digest = mix(digest, (long) node.version() << 32 | node.aclVersion() & 0xFFFFFFFFL);
        digest = mix(digest, node.createdChildren());
        for (Acl entry : node.acl().entries()) {
            digest = mix(digest, entry.permissions());
            digest = mix(digest, entry.identity().scheme().hashCode());
            digest = mix(digest, entry.identity().id().hashCode());
        }
        return digest;
    }

    private static long of(byte[] data, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(data, from, length);
        return crc.getValue() << 32 | length;
    }

    private static long mix(long digest, long value) {
        long mixed = (digest ^ value) * MULTIPLIER;
        return mixed ^ (mixed >>> 29);
    }
}
