package io.mainstay.configuration.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

class DocumentArchiveTest {

    private static byte[] zip(Charset charset, String... pathsAndContents) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(bytes, charset)) {
            for (int i = 0; i < pathsAndContents.length; i += 2) {
                out.putNextEntry(new ZipEntry(pathsAndContents[i]));
                out.write(pathsAndContents[i + 1].getBytes(charset));
            }
        }
        return bytes.toByteArray();
    }

    private static void assertRejected(byte[] zip, String cause) {
        assertThatThrownBy(() -> DocumentArchive.read(zip, "n"))
                .isInstanceOf(DocumentArchive.InvalidException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void contentsAndMetadataSurviveAnExport() throws Exception {
        DocumentKey key = new DocumentKey("n", "007", "订单.v1.yaml");
        DocumentContent content = DocumentContent.of("\uFEFFa: 1\r\nb: 值\n\r");
        DocumentMetadata metadata =
                new DocumentMetadata("yaml", "two\n\"lines\" 😀\u0001", "null", "a,b", "key");
        List<Document> documents =
                List.of(
                        new Document(
                                key,
                                content,
                                metadata,
                                1,
                                0,
                                new DocumentAuthor("", ""),
                                Document.Operation.CREATE,
                                null),
                        new Document(
                                key,
                                DocumentContent.of("gray"),
                                metadata,
                                2,
                                0,
                                new DocumentAuthor("", ""),
                                Document.Operation.CREATE,
                                GrayRule.tag("t")));

        assertThat(
                        DocumentArchive.read(
                                DocumentArchive.write(documents, DocumentArchive.Format.V2), "n"))
                .containsExactly(DocumentDraft.of(key, content, metadata));
        assertThat(
                        DocumentArchive.read(
                                DocumentArchive.write(documents, DocumentArchive.Format.V1), "n"))
                .containsExactly(
                        DocumentDraft.of(key, content, new DocumentMetadata("", "", "null", "", ""))
                                .inheritingMetadata());
    }

    @Test
    void archivesOfDesktopsAreRead() throws Exception {
        byte[] zip =
                zip(
                        UTF_8,
                        "./",
                        "",
                        "G\\",
                        "",
                        "G\\a",
                        "1",
                        "G/.DS_Store",
                        "",
                        "__MACOSX/G/._a",
                        "",
                        "./.metadata.yml",
                        "\uFEFFmetadata:\r\n- dataId: a\r\n  desc: null\r\n  group: G\r\n  type: json\r\n");

        assertThat(DocumentArchive.read(zip, "n"))
                .containsExactly(
                        DocumentDraft.of(
                                new DocumentKey("n", "G", "a"),
                                DocumentContent.of("1"),
                                DocumentMetadata.ofType("json")));
    }

    @Test
    void everyTruncationIsRejected() throws Exception {
        byte[] zip = zip(UTF_8, "G/a", "1", "G/b", "2");
        for (int length = 0; length < zip.length; length++) {
            assertRejected(Arrays.copyOf(zip, length), "zip");
        }
    }

    @Test
    void invalidArchivesAreRejectedWithTheirCause() throws Exception {
        assertRejected(zip(Charset.forName("GBK"), "G/a", "a=1\nb=订单"), "line 2");
        assertRejected(zip(Charset.forName("GBK"), "G/订单", "1"), "UTF-8");
        assertRejected(zip(UTF_8, "../a", "1"), "../a");
        assertRejected(zip(UTF_8, "export/G/a", "1"), "export/G/a");
        assertRejected(zip(UTF_8, "G/a", "1", "G\\a", "2"), "G/a");
        assertRejected(
                zip(UTF_8, "G/a", "1", ".metadata.yml", "[".repeat(100_000)), ".metadata.yml");
        String largest = "x".repeat(DocumentLimits.MAX_CONTENT_BYTES);
        assertRejected(zip(UTF_8, "G/", largest + "x"), "" + largest.length());
        assertRejected(
                zip(
                        UTF_8,
                        IntStream.range(0, 66)
                                .mapToObj(i -> i % 2 == 0 ? "G/" + i : largest)
                                .toArray(String[]::new)),
                "" + DocumentArchive.MAX_ZIP_BYTES);
    }
}
