package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.IOException;

class ParsedRequestMemoryTest {

    private static final int MIB = 1 << 20;

    @Test
    void onlyLargeRequestsAreRejectedAndOnlyUntilThereIsRoom() throws IOException {
        ParsedRequestMemory memory = new ParsedRequestMemory(MIB);
        ParsedRequestMemory.Account first = memory.newAccount();
        ParsedRequestMemory.Account second = memory.newAccount();
        first.reserve(MIB);

        second.reserve(ParsedRequestMemory.ALLOWANCE_BYTES);
        assertThatThrownBy(() -> second.reserve(MIB)).isInstanceOf(IOException.class);
        first.release();
        first.release();
        assertThatCode(() -> second.reserve(MIB)).doesNotThrowAnyException();
        assertThatThrownBy(() -> first.reserve(MIB)).isInstanceOf(IOException.class);
    }
}
