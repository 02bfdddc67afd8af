package io.mainstay.head.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.compression.Bzip2Encoder;

import net.jpountz.lz4.LZ4BlockOutputStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.tukaani.xz.FinishableWrapperOutputStream;
import org.tukaani.xz.LZMA2Options;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

class SeataDecompressorTest {

    private static byte[] plain(int length) {
        Random random = new Random(length);
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) ('a' + random.nextInt(8));
        }
        return bytes;
    }

    private static byte[] compress(int compressor, byte[] plain) throws IOException {
        if (compressor == 7) {
            return Zstd.compress(plain);
        }
        if (compressor == 4) {
            return bzip2(plain);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (compressor == 3) {
            out.writeBytes(Arrays.copyOf(HexFormat.of().parseHex("377abcaf271c"), 32));
        }
        try (OutputStream stream =
                switch (compressor) {
                    case 1 -> new GZIPOutputStream(out);
                    case 2 -> new ZipOutputStream(out);
                    case 3 ->
                            new LZMA2Options(0)
                                    .getOutputStream(new FinishableWrapperOutputStream(out));
                    case 5 -> new LZ4BlockOutputStream(out, 1_024);
                    default -> new DeflaterOutputStream(out);
                }) {
            if (stream instanceof ZipOutputStream zip) {
                zip.putNextEntry(new ZipEntry("zip"));
            }
            stream.write(plain);
        }
        return out.toByteArray();
    }

    private static byte[] bzip2(byte[] plain) {
        EmbeddedChannel channel = new EmbeddedChannel(new Bzip2Encoder(1));
        channel.writeOutbound(Unpooled.wrappedBuffer(plain));
        channel.finish();
        ByteBuf whole = Unpooled.wrappedBuffer(channel.outboundMessages().toArray(ByteBuf[]::new));
        try {
            return ByteBufUtil.getBytes(whole.skipBytes("BZ".length()));
        } finally {
            whole.release();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void bodiesAreDecompressedUpToTheLimit(int compressor) throws IOException {
        byte[] plain = plain(250_000);
        byte[] body = compress(compressor, plain);
        assertThat(SeataDecompressor.decompress(compressor, body, plain.length)).isEqualTo(plain);
        assertThatThrownBy(() -> SeataDecompressor.decompress(compressor, body, plain.length - 1))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void mutatedBodiesAreDecompressedOrRejected(int compressor) throws IOException {
        byte[] sound = compress(compressor, plain(300));
        Random random = new Random(compressor);
        int rejected = 0;
        for (int i = 0; i < 1_000; i++) {
            byte[] body =
                    Arrays.copyOf(sound, sound.length - (i % 4 == 0 ? random.nextInt(60) : 0));
            body[random.nextInt(body.length)] = (byte) random.nextInt();
            try {
                assertThat(SeataDecompressor.decompress(compressor, body, 1_000).length)
                        .isLessThan(1_001);
            } catch (IllegalArgumentException expected) {
                rejected++;
            }
        }
        assertThat(rejected).isPositive();
    }

    /// The bodies are what `BZip2Util` and `SevenZUtil` of Seata 1.4.2 make of this text,
    /// without trailing zeros.
    @Test
    void theClientsOwnBzip2AndSevenZBodiesAreRead() {
        String bzip2 =
                "6839314159265359d5834b4e00001199800004201008088c002000310c0823d4d1a69602"
                        + "406b73a78bb9229c28486ac1a5a700";
        String sevenZ =
                "377abcaf271c00026d6df06c29000000000000003c000000000000007aab808b01002473"
                        + "746f636b3a312c312c312c312c312c312c312c312c312c312c312c312c312c312c312c31"
                        + "00010406000109290a01db8dd75a00070b010001212101160c250a019a7de55400080000"
                        + "050111130073006500760065006e005a006900700000000000";
        assertThat(SeataDecompressor.decompress(4, HexFormat.of().parseHex(bzip2), 100))
                .asString()
                .isEqualTo("stock:1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1");
        assertThat(SeataDecompressor.decompress(3, HexFormat.of().parseHex(sevenZ), 100))
                .asString()
                .isEqualTo("stock:1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1");
    }

    @Test
    void errorForAnUnsupportedCompressorNamesTheSetting() {
        assertThatThrownBy(() -> SeataDecompressor.decompress(8, new byte[9], 100))
                .hasMessageContaining("seata.transport.compressor");
    }
}
