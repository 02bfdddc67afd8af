package io.mainstay.configuration.git;

import io.mainstay.configuration.api.DocumentLimits;

import org.eclipse.jgit.internal.storage.dfs.DfsRepositoryDescription;
import org.eclipse.jgit.internal.storage.dfs.InMemoryRepository;
import org.eclipse.jgit.lib.ObjectInserter;
import org.eclipse.jgit.transport.PackParser;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;

/// A Git repository in the heap that takes no more than one import of documents may.
final class BoundedRepository extends InMemoryRepository {

    /// `PACK`, the version, and the number of objects.
    private static final int HEADER_BYTES = 12;

    private static final int MAX_OBJECTS = 50_000;

    BoundedRepository() {
        super(new DfsRepositoryDescription("documents"));
    }

    @Override
    public ObjectInserter newObjectInserter() {
        ObjectInserter inserter = super.newObjectInserter();
        return new ObjectInserter.Filter() {
            @Override
            protected ObjectInserter delegate() {
                return inserter;
            }

            @Override
            public PackParser newPackParser(InputStream pack) throws IOException {
                PackParser parser = inserter.newPackParser(bounded(pack));
                parser.setMaxObjectSizeLimit(DocumentLimits.MAX_BATCH_BYTES);
                return parser;
            }
        };
    }

    private static InputStream bounded(InputStream pack) throws IOException {
        // JGit allocates a table for the declared number of objects.
        byte[] header = pack.readNBytes(HEADER_BYTES);
        if (header.length == HEADER_BYTES
                && Integer.toUnsignedLong(ByteBuffer.wrap(header).getInt(8)) > MAX_OBJECTS) {
            throw new IOException("the commit has more than " + MAX_OBJECTS + " Git objects");
        }
        return new SequenceInputStream(new ByteArrayInputStream(header), pack) {
            private long totalBytes;

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (totalBytes > DocumentLimits.MAX_BATCH_BYTES) {
                    throw new IOException(
                            "the download exceeds " + DocumentLimits.MAX_BATCH_BYTES + " bytes");
                }
                int count = super.read(bytes, offset, length);
                totalBytes += count;
                return count;
            }
        };
    }
}
