package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.log.api.RecordRoom;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;

class AnswerRoomsTest {

    private static final int HALF = RecordRoom.MOST_BYTES / 2;

    private final AnswerRooms rooms = new AnswerRooms(2);

    @Test
    void piecesDoNotOverlap() {
        AnswerRooms.Room one = rooms.open();
        AnswerRooms.Room other = rooms.open();
        ByteBuffer[] pieces = {one.take(HALF), other.take(HALF), one.take(HALF), other.take(HALF)};
        for (int i = 0; i < pieces.length; i++) {
            pieces[i].put(0, (byte) i).put(HALF - 1, (byte) i);
        }
        for (int i = 0; i < pieces.length; i++) {
            assertThat(pieces[i].remaining()).isEqualTo(HALF);
            assertThat(new int[] {pieces[i].get(0), pieces[i].get(HALF - 1)}).containsOnly(i);
        }
    }

    @Test
    void blocksServeOthersWhenTheyAreReleasedAndOnlyOnce() {
        AnswerRooms.Room first = rooms.open();
        assertThat(first.take(HALF + 1)).isNotNull();
        assertThat(first.take(HALF)).isNotNull();
        AnswerRooms.Room next = rooms.open();
        assertThat(next.take(1)).isNull();

        first.release();
        first.release();

        assertThat(next.take(RecordRoom.MOST_BYTES)).isNotNull();
        assertThat(next.take(RecordRoom.MOST_BYTES)).isNotNull();
        assertThat(next.take(1)).isNull();
    }
}
