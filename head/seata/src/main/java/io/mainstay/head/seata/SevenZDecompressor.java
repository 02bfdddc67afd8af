package io.mainstay.head.seata;

import org.tukaani.xz.BasicArrayCache;
import org.tukaani.xz.LZMA2Options;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/// Reads the 7z archives that Seata's older clients write: a header, the LZMA2 stream of the only
/// entry, and a directory that is not needed.
final class SevenZDecompressor {

    private static final byte[] MAGIC = {'7', 'z', (byte) 0xbc, (byte) 0xaf, 0x27, 0x1c};
    private static final int HEADER_BYTES = 32;

    private SevenZDecompressor() {}

    static InputStream open(InputStream archive) throws IOException {
        if (!Arrays.equals(archive.readNBytes(MAGIC.length), MAGIC)) {
            throw new IOException("the data is not a 7z archive");
        }
        archive.skipNBytes(HEADER_BYTES - MAGIC.length);
        // The default dictionary size is 8 MiB, the same as the clients use. The cache reuses the
        // buffer.
        return new LZMA2Options().getInputStream(archive, BasicArrayCache.getInstance());
    }
}
