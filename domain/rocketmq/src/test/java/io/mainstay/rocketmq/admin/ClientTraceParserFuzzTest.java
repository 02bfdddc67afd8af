package io.mainstay.rocketmq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.StoredMessage;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class ClientTraceParserFuzzTest {

    private static List<MessageTrace.Event> parse(byte[] body) {
        return ClientTraceParser.parse(
                new StoredMessage(
                        "trace", 0, 0, 1, 99, new Message(body, Map.of(), 0, 0, "host", 0)),
                "ID");
    }

    @Test
    void recordsOfOtherMessagesAndMalformedOnesAreSkipped() throws Exception {
        String batch =
                "SubBefore,5,,g,r,ID,1,k;SubBefore,5,,g,r,OTHER,0,ID;SubAfter,r,ID,7,true,k,0;ID;"
                        .replace(',', '\1')
                        .replace(';', '\2');
        assertThat(parse(batch.getBytes(UTF_8)))
                .containsExactly(
                        new MessageTrace.Event(5, "delivered", "g", "host", "attempt 2"),
                        new MessageTrace.Event(99, "consumed", "", "host", "7 ms"));
        Fuzzer.ofText(batch).run(2_000, ClientTraceParserFuzzTest::parse);
    }
}
