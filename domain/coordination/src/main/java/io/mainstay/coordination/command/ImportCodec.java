package io.mainstay.coordination.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.command.CoordinationCommand.Import;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeAclCodec;

import java.util.ArrayList;
import java.util.List;

/// Encodes the fields of an [Import], the command that copies znodes from another ZooKeeper.
///
/// ```
/// zxid · count · znodes
/// znode: path · data · ACL · owner · czxid · mzxid · pzxid · ctime · mtime
///        · version · aversion · children created
/// ```
final class ImportCodec {

    private static final int FIELDS_PER_ZNODE = 12;

    private ImportCodec() {}

    static void write(FieldWriter out, Import command) {
        out.number(command.zxid()).number(command.znodes().size());
        for (ImportedZnode znode : command.znodes()) {
            out.text(znode.path()).bytesOrNull(znode.data());
            ZnodeAclCodec.write(out, znode.acl());
            Znode.Stamps stamps = znode.stamps();
            Znode.Versions versions = znode.versions();
            out.number(znode.owner())
                    .number(stamps.czxid())
                    .number(stamps.mzxid())
                    .number(stamps.pzxid())
                    .number(stamps.ctimeMs())
                    .number(stamps.mtimeMs())
                    .number(versions.data())
                    .number(versions.acl())
                    .number(versions.createdChildren());
        }
    }

    static Import read(FieldReader in) {
        long zxid = in.number();
        int count = in.count(FIELDS_PER_ZNODE);
        List<ImportedZnode> znodes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            String path = in.text();
            byte[] data = in.bytesOrNull();
            List<Acl> acl = ZnodeAclCodec.read(in);
            long owner = in.number();
            Znode.Stamps stamps =
                    new Znode.Stamps(
                            in.number(), in.number(), in.number(), in.number(), in.number());
            Znode.Versions versions =
                    new Znode.Versions((int) in.number(), (int) in.number(), (int) in.number());
            znodes.add(new ImportedZnode(path, data, acl, owner, stamps, versions));
        }
        return new Import(zxid, znodes);
    }
}
