package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.Result;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentLimits;
import io.mainstay.configuration.api.DocumentListener;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.GrayRule;
import io.mainstay.configuration.api.ListenerReport;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.server.backup.NodeBackupWriter;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Documents on real nodes: reads, listeners, the gateway's routes, a lost majority and a restore.
@Timeout(300)
@LongTest
class DocumentsFromAnyNodeTest {
    private static final DocumentKey KEY = new DocumentKey("team", "shop", "orders.yaml");
    private static final DocumentKey ROUTES = new DocumentKey("default", "gateway", "routes.json");
    private static final DocumentAuthor AUTHOR = new DocumentAuthor("ann", "");

    @TempDir Path directory;

    private static <T> T call(Consumer<Consumer<T>> request) {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        request.accept(outcome::complete);
        return outcome.orTimeout(1, TimeUnit.MINUTES).join();
    }

    private static Documents documents(NodeCore node) {
        return node.services().get(Documents.class);
    }

    private static DocumentDraft draft(DocumentKey key, String text) {
        return DocumentDraft.of(key, DocumentContent.of(text), DocumentMetadata.NONE);
    }

    private static Result<DocumentWrite> write(NodeCore node, DocumentDraft... drafts) {
        return call(done -> documents(node).publishAll(List.of(drafts), false, AUTHOR, done));
    }

    private static long publish(NodeCore node, DocumentKey key, String text) {
        Result<DocumentWrite> outcome = write(node, draft(key, text));
        assertThat(outcome).isInstanceOf(Result.Applied.class);
        return ((Result.Applied<DocumentWrite>) outcome).value().revision();
    }

    private static DocumentReader read(NodeCore node) {
        return call(done -> documents(node).read(Runnable::run, done, _ -> done.accept(null)));
    }

    @Test
    void everyNodeServesDocumentsEvenWithoutAMajority() throws Exception {
        try (InProcessCluster cluster =
                new InProcessCluster(
                        directory, Map.of("gateway.document", "gateway/routes.json"))) {
            NodeCore a = cluster.start("a");
            List<NodeCore> nodes = List.of(a, cluster.join("b", a), cluster.join("c", a));
            NodeCore c = nodes.getLast();
            await(() -> c.groups().group(GroupKind.SERVICES.id(1)).status().voters().size() == 3);
            for (int i = 0; i < 30; i++) {
                long revision =
                        publish(
                                nodes.get(i % 3),
                                KEY,
                                i == 10 || i == 11
                                        ? "x".repeat(DocumentLimits.MAX_CONTENT_BYTES - 2) + i
                                        : "v" + i);
                DocumentReader reader = read(nodes.get((i + 1) % 3));
                assertThat(!reader.isCurrent() || reader.lastChange(KEY) == revision).isTrue();
            }
            checkListenerReport(a, c);
            checkRoutes(a, c);

            long last = publish(c, KEY, "last");
            a.close();
            nodes.get(1).close();
            DocumentReader alone = read(c);
            assertThat(alone.isCurrent()).isFalse();
            assertThat(alone.find(KEY).revision()).isEqualTo(last);
        }
    }

    private static void checkListenerReport(NodeCore a, NodeCore c) throws Exception {
        DocumentClient client = new DocumentClient("test", "10.0.0.1", "orders", Map.of());
        CompletableFuture<DocumentKey> notified = new CompletableFuture<>();
        long revision = publish(c, KEY, "old");
        String md5 = DocumentContent.of("old").md5();
        try (DocumentListener listener = documents(c).openListener(client, notified::complete)) {
            listener.listen(KEY, md5);
            publish(a, KEY, "new");
            assertThat(notified.get()).isEqualTo(KEY);
            ListenerReport report = call(done -> documents(a).listeners(KEY, done));
            assertThat(report.clients())
                    .containsExactly(
                            new ListenerReport.Entry("c", client, md5, revision, false, ""));
        }
    }

    private static void checkRoutes(NodeCore a, NodeCore c) throws Exception {
        String routes = "[{\"id\":\"%s\",\"uri\":\"lb://orders\",\"predicates\":[\"%s=/o/**\"]}]";
        Gateway gateway = c.services().get(Gateway.class);
        Supplier<List<String>> problems =
                c.services().get(HealthChecks.class).all().stream()
                        .filter(check -> check.code().equals("route-document-rejected"))
                        .findFirst()
                        .orElseThrow()
                        .subjects();
        publish(a, ROUTES, routes.formatted("one", "Path"));
        await(() -> problems.get().isEmpty() && gateway.router().routes().size() == 1);
        publish(a, ROUTES, routes.formatted("secret", "Secret"));
        await(() -> !problems.get().isEmpty());
        assertThat(problems.get().toString()).doesNotContainIgnoringCase("secret");
        assertThat(gateway.router().routes().getFirst().id()).isEqualTo("one");
        publish(
                a,
                ROUTES,
                routes.formatted("script", "Path")
                        .replace("}]", ",\"filters\":[\"RequestScript=return\"]}]"));
        await(() -> problems.get().toString().contains("gateway.document-reads-data"));
        assertThat(gateway.router().routes().getFirst().id()).isEqualTo("one");

        publish(a, ROUTES, routes.formatted("two", "Path"));
        await(
                () ->
                        problems.get().isEmpty()
                                && gateway.router().routes().getFirst().id().equals("two"));
        assertThat(gateway.versions())
                .as("the empty plan, and one import of each version")
                .hasSize(3);
    }

    @Test
    void aRestoreKeepsTheHistoryAndReusesNoRevision() throws Exception {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        List<Document> history;
        long lost;
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            NodeCore node = cluster.start("original");
            publish(node, KEY, "\uFEFFa: 订单\r\n");
            publish(node, KEY, "a: 2");
            write(node, draft(KEY, "a: 3").withGray(GrayRule.tag("blue")));
            checkInvalidWrites(node);
            history = read(node).history(KEY);
            NodeBackupWriter writer =
                    new NodeBackupWriter(
                            directory.resolve("original"),
                            "original",
                            "0",
                            node.groups(),
                            node.journal(),
                            node.platform(),
                            node.services());
            IOException failure = call(done -> writer.write(backup, false, done));
            assertThat(failure).isNull();
            lost = publish(node, KEY, "lost");
        }
        BackupRestorer.restoreInto(
                directory.resolve("restored"),
                new ByteArrayInputStream(backup.toByteArray()),
                "restored");
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            NodeCore node = cluster.start("restored");
            assertThat(read(node).history(KEY)).hasSize(3).isEqualTo(history);
            assertThat(publish(node, KEY, "next")).isGreaterThan(lost);
        }
    }

    private static void checkInvalidWrites(NodeCore node) {
        DocumentContent gbk = DocumentContent.wrap(HexFormat.of().parseHex("b6a9b5a5"));
        assertThat(
                        List.of(
                                write(node, DocumentDraft.of(KEY, gbk, DocumentMetadata.NONE)),
                                write(node, draft(new DocumentKey("team", "..", "a"), "a")),
                                write(node, draft(KEY, "a"), draft(KEY, "b")),
                                write(node, draft(KEY, "a").withGray(GrayRule.beta(List.of()))),
                                write(
                                        node,
                                        draft(KEY, "a")
                                                .withGray(GrayRule.beta(List.of("10.0.0.0/8"))))))
                .extracting(outcome -> ((Result.Rejected<DocumentWrite>) outcome).reason())
                .containsOnly(Result.Kind.INVALID);
        Result<DocumentWrite> tooLarge =
                write(node, draft(KEY, "x".repeat(DocumentLimits.MAX_CONTENT_BYTES + 1)));
        assertThat(((Result.Rejected<DocumentWrite>) tooLarge).reason())
                .isEqualTo(Result.Kind.LIMIT);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(1, TimeUnit.MINUTES).until(condition);
    }
}
