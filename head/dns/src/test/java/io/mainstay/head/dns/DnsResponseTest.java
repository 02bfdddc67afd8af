package io.mainstay.head.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

class DnsResponseTest {
    private static final DnsZone ZONE = new DnsZone("consul", "dc1", List.of("default"));
    private static final int MAX_BYTES = 65_535;
    private static final int POINTER_FLAGS = 0xc000;

    /// A pointer reaches the first 372 targets. With 1,000 targets, not all addresses fit.
    @ParameterizedTest
    @CsvSource({"3, 3", "700, 700", "1000, 760"})
    void targetsHaveTheirAddressesWhileRoomIsLeft(int targets, int addresses) {
        HexFormat hex = HexFormat.of();
        byte[] query =
                hex.parseHex(
                        "123401000001000000000000"
                                + hex.formatHex(DnsRecord.encodeName("web.service.consul"))
                                + "00210001");
        DnsResponse response =
                new DnsResponse(DnsQuery.decode(ByteBuffer.wrap(query)), MAX_BYTES, 0);
        for (int i = 0; i < targets; i++) {
            response.add(DnsRecord.service(1, 80, ZONE.nameOf(ip(i))), DnsRecord.address(ip(i)));
        }

        ByteBuf message = response.finish(ZONE.domain());

        assertThat(message.readableBytes()).isLessThanOrEqualTo(MAX_BYTES);
        assertThat(response.isTruncated()).isFalse();
        assertThat(message.getUnsignedShort(6)).as("answers").isEqualTo(targets);
        assertThat(message.getUnsignedShort(10)).as("additional records").isEqualTo(addresses);
        message.skipBytes(query.length);
        for (int i = 0; i < targets; i++) {
            assertThat(readName(message)).isEqualTo("web.service.consul.");
            readData(message, DnsRecord.SRV);
        }
        for (int i = 0; i < addresses; i++) {
            assertThat(readName(message)).isEqualTo(ZONE.nameOf(ip(i)) + ".");
            assertThat(readData(message, DnsRecord.A)).isEqualTo(ip(i));
        }
        assertThat(message.isReadable()).isFalse();
    }

    private static byte[] ip(int index) {
        return new byte[] {10, 0, (byte) (index >> 8), (byte) index};
    }

    private static String readName(ByteBuf message) {
        if (message.getUnsignedShort(message.readerIndex()) >= POINTER_FLAGS) {
            int position = message.readUnsignedShort() - POINTER_FLAGS;
            return readName(message.duplicate().readerIndex(position));
        }
        int length = message.readUnsignedByte();
        return length == 0
                ? ""
                : message.readCharSequence(length, StandardCharsets.US_ASCII)
                        + "."
                        + readName(message);
    }

    private static byte[] readData(ByteBuf message, int type) {
        assertThat(message.readUnsignedShort()).isEqualTo(type);
        message.skipBytes(Short.BYTES + Integer.BYTES);
        return ByteBufUtil.getBytes(message.readSlice(message.readUnsignedShort()));
    }
}
