package io.mainstay.head.http.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentMetadata;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class DocumentSyntaxCheckerTest {

    private static final int VALID = -1;

    private static int errorLine(String name, String content) {
        SyntaxProblemJson problem =
                DocumentSyntaxChecker.check(
                        DocumentDraft.of(
                                new DocumentKey("n", "g", name),
                                DocumentContent.of(content),
                                DocumentMetadata.ofType("text")));
        return problem == null ? VALID : problem.line();
    }

    @Test
    void errorsHaveTheirLine() {
        assertThat(
                        List.of(
                                errorLine("a.yml", "a: 1\r\na: 2"),
                                errorLine("a.yaml", "a:\n\tb: 1"),
                                errorLine("a.yaml", "a: me@x@y\nb: @version@"),
                                errorLine("a.json", "{}\n{}"),
                                errorLine("a.json", "{\"a\":1,\n\"a\":2}"),
                                errorLine("a.json", "[\n\"\\q\"]"),
                                errorLine("a.xml", "<a>\n</b>"),
                                errorLine("a.properties", "a=1\nb=C:\\users")))
                .containsOnly(2);
    }

    @Test
    void commonFormsAreValid() {
        assertThat(
                        List.of(
                                errorLine(
                                        "a.yaml",
                                        "\uFEFFa: &x {b: 😀}\r\nc: *x\r\n---\r\nrules:\r\n- !SHARDING\r\n  t: 1"),
                                errorLine("a.json", "\uFEFF[1]\r\n"),
                                errorLine(
                                        "a.xml",
                                        "\uFEFF<?xml version='1.0' encoding='GBK'?><a>值</a>"),
                                errorLine("json", "{")))
                .containsOnly(VALID);
    }

    @Test
    void externalEntitiesAreNotLoaded(@TempDir Path directory) throws Exception {
        URI malformed = Files.writeString(directory.resolve("malformed"), "<<").toUri();
        assertThat(
                        errorLine(
                                "a.xml",
                                "<!DOCTYPE a SYSTEM '%1$s' [<!ENTITY e SYSTEM '%1$s'><!ENTITY %% p SYSTEM '%1$s'>%%p;]><a>&e;</a>"
                                        .formatted(malformed)))
                .isEqualTo(VALID);
    }

    @Test
    void deepNestingIsAnError() {
        assertThat(List.of("a.json", "a.yaml"))
                .map(name -> errorLine(name, "[".repeat(100_000)))
                .doesNotContain(VALID);
    }
}
