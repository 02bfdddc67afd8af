package io.mainstay.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.DocumentName;
import io.mainstay.client.RefusedException;
import io.mainstay.configuration.v1.WatchRequest;
import io.mainstay.configuration.v1.WatchResponse;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

class DocumentLinkTest {
    private static final DocumentName NAME = new DocumentName("group", "name");

    private final VirtualLoop loop = new VirtualLoop();
    private final List<String> addresses = new ArrayList<>();
    private final AtomicInteger changes = new AtomicInteger();
    private final DocumentLink link =
            new DocumentLink(
                    ClientOptions.builder().addresses("a:1", "b:1").build(),
                    Map.of(),
                    loop,
                    new DocumentTransport() {
                        @Override
                        public void watch(String address, WatchRequest request, Listener listener) {
                            addresses.add(address);
                        }

                        @Override
                        public void close() {}
                    },
                    changes::incrementAndGet);

    private CompletableFuture<Map<DocumentName, String>> read() {
        CompletableFuture<Map<DocumentName, String>> result = new CompletableFuture<>();
        link.read(List.of(NAME), 60_000, result);
        return result;
    }

    private void respond(long revision, boolean stale) {
        WatchResponse.Builder response =
                WatchResponse.newBuilder()
                        .setClusterId("one")
                        .setRevision(revision)
                        .setStale(stale);
        response.addChangesBuilder()
                .setGroup(NAME.group())
                .setName(NAME.name())
                .setMd5("md5-" + revision)
                .setContent("v" + revision);
        link.onResponse(response.build());
        loop.advance(5_000);
    }

    @Test
    void partitionedNodeIsUsedOnlyAfterAllWereTried() {
        var first = read();
        respond(1, true);
        respond(1, true);
        assertThat(first).isNotDone();
        assertThat(addresses).contains("a:1", "b:1");
        respond(1, true);
        assertThat(first).isCompletedWithValue(Map.of(NAME, "v1"));
    }

    @Test
    void olderStateOfAPartitionedNodeIsIgnored() {
        var first = read();
        respond(5, false);
        for (int i = 0; i < 5; i++) {
            respond(4, true);
        }
        assertThat(read()).isCompletedWithValue(first.join());
        assertThat(changes).hasValue(0);
    }

    @Test
    void contentsThatArriveAfterATimeoutAreAChange() {
        var first = read();
        loop.advance(60_000);
        assertThat(first).isCompletedExceptionally();
        respond(1, false);
        assertThat(changes).hasValue(1);
    }

    @Test
    void readFailsWhenEveryNodeRejectsTheClient() {
        var first = read();
        link.onFailure(true, "no such user");
        assertThat(first).isNotDone();
        link.onFailure(true, "no such user");
        assertThatThrownBy(first::join).hasCauseInstanceOf(RefusedException.class);
    }
}
