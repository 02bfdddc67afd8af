package io.mainstay.configuration.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentListener;
import io.mainstay.configuration.api.DocumentListener.Status;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.GrayRule;
import io.mainstay.configuration.command.DocumentCommand;
import io.mainstay.configuration.state.DocumentMachine;
import io.mainstay.configuration.state.RandomDocumentCommands;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class DocumentListenerTableTest {
    private static final DocumentKey KEY = RandomDocumentCommands.key(0);

    private boolean isInSync = true;
    private final DocumentMachine machine = new DocumentMachine();
    private final DocumentListenerTable table =
            new DocumentListenerTable(machine::view, () -> isInSync, MemoryPool.withLimit(2_000));
    private final List<String> notified = new ArrayList<>();

    DocumentListenerTableTest() {
        machine.observe(table::onPublished);
    }

    private DocumentListener open(String address) {
        return table.open(
                new DocumentClient("test", address, "", Map.of()), _ -> notified.add(address));
    }

    private void publish(String text, GrayRule gray) {
        DocumentDraft draft =
                DocumentDraft.of(KEY, DocumentContent.of(text), DocumentMetadata.NONE)
                        .withGray(gray);
        machine.apply(
                1,
                1,
                new DocumentCommand.Publish(
                        List.of(draft),
                        false,
                        RandomDocumentCommands.AUTHOR,
                        RandomDocumentCommands.BOUNDS));
        machine.publish(1);
    }

    @Test
    void onlyClientsWhoseVersionChangesAreNotified() {
        open("::1").listen(KEY, "");
        open("::2").listen(KEY, "");
        publish("gray", GrayRule.beta(List.of("::2")));
        publish("main", null);
        assertThat(notified).containsExactly("::2", "::1");
    }

    @Test
    void aNodeThatIsBehindSendsNoClientBack() {
        publish("1", null);
        isInSync = false;
        assertThat(open("ahead").listen(KEY, DocumentContent.of("3").md5()))
                .isEqualTo(Status.UNCHANGED);
        open("behind").listen(KEY, DocumentContent.of("1").md5());
        publish("2", null);
        publish("3", null);
        table.onCaughtUp();
        assertThat(notified).containsExactly("behind");
    }

    @Test
    void closingAListenerFreesItsShareOfTheLimit() {
        DocumentListener first = open("first");
        assertThat(
                        IntStream.range(0, 10)
                                .mapToObj(i -> first.listen(RandomDocumentCommands.key(i), "")))
                .startsWith(Status.UNCHANGED)
                .endsWith(Status.LIMIT);
        first.close();
        first.listen(KEY, "");
        open("second").listen(KEY, "");
        publish("1", null);
        assertThat(notified).containsExactly("second");
    }
}
