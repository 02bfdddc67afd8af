package io.mainstay.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskReserveDefaultTest {

    @ParameterizedTest
    @CsvSource({"512, 0", "640, 0", "704, 64", "1024, 128", "102400, 1024", "1048576, 2048"})
    void reserveLeavesRoomForAnIdleJournal(long diskMib, long reserveMib) {
        var journal = new NodeConfig.Journal(64 << 20, 256 << 20, 0);

        assertThat(journal.reserveBytesOn(diskMib << 20)).isEqualTo(reserveMib << 20);
    }
}
