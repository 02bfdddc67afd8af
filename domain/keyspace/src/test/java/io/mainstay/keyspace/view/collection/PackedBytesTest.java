package io.mainstay.keyspace.view.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.keyspace.view.Blob;
import io.mainstay.keyspace.view.HashValue;
import io.mainstay.keyspace.view.ScoredMember;
import io.mainstay.keyspace.view.StreamEntry;
import io.mainstay.keyspace.view.StreamId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Random;

class PackedBytesTest {
    @ParameterizedTest
    @ValueSource(
            ints = {
                0,
                PackedBytes.MAX_FLAT_BYTES,
                PackedBytes.MAX_FLAT_BYTES + 1,
                20 * PackedBytes.CHUNK_BYTES
            })
    void elementsKeepTheirContentAndSize(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        Blob blob = new Blob(bytes);
        var field = new HashValue.Field(new byte[1], 0, bytes);
        byte[][] fields = {new byte[1], bytes};

        assertThat(blob.bytes()).isEqualTo(bytes);
        assertThat(blob.usedBytes()).isEqualTo(44L + length);
        assertThat(field.value()).isEqualTo(bytes);
        assertThat(field.usedBytes()).isEqualTo(81L + length);
        var member = new ScoredMember(bytes, 7, 1);
        assertThat(member.key()).isEqualTo(bytes);
        assertThat(((Keyed) member).hasKey(bytes, 7)).isTrue();
        assertThat(member.usedBytes()).isEqualTo(76L + length);
        assertThat(StreamEntry.of(new StreamId(1, 1), fields).fields()).isDeepEqualTo(fields);
    }

    @Test
    void readersOfALargeElementShareOneCopy() {
        Object packed = PackedBytes.pack(new byte[1 << 20]);
        byte[] first = PackedBytes.unpack(packed);
        assertThat(PackedBytes.unpack(packed)).isSameAs(first);
    }
}
