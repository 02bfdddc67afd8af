package io.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

/// Checks how `mainstay status` interprets a node's responses.
class StatusCommandTest {

    @Test
    void problemsAndAdviceAreParsed() {
        HealthSummary health =
                HealthSummary.of(
                        CliJson.parse(
                                """
                                {"health":{"state":"DEGRADED","problems":[
                                  {"code":"disk-low","problem":"The disk is low","advice":"Free space."}]}}
                                """));
        assertThat(health.isHealthy()).isFalse();
        assertThat(health.isServing()).isTrue();
        assertThat(health.problems())
                .containsExactly(new HealthSummary.Problem("The disk is low", "Free space."));
    }

    @Test
    void tableHasOneRowPerProblem() {
        StringWriter out = new StringWriter();
        StatusCommand.table(
                        CliJson.parse(
                                """
                                {"health":{"problems":[{"code":"a","problem":"First","advice":"x"},
                                  {"code":"b","problem":"Second","advice":"y"}]}}
                                """))
                .print(new PrintWriter(out), false);
        assertThat(out.toString().lines().skip(1))
                .containsExactly("health.problems  a: First", "health.problems  b: Second");
    }

    @Test
    void unauthenticatedListenersAreAlwaysReported() {
        assertThat(
                        StatusCommand.openPorts(
                                CliJson.parse(
                                        """
                                        {"access":{"eureka":"everybody on this machine","grpc":"users",
                                                   "http":"everybody on this machine","messaging":"users"}}
                                        """)))
                .startsWith("Open to everybody on this machine: eureka, http.");
        assertThat(StatusCommand.openPorts(CliJson.parse("{\"access\":{\"eureka\":\"users\"}}")))
                .isEmpty();
    }

    @Test
    void hiddenQueueStatsAreNotReportedAsZero() {
        assertThat(features("{}"))
                .containsExactly(
                        "queues queue stats require authentication, pass --user or --token");
    }

    @Test
    void eachReportedFeatureHasOneLine() {
        assertThat(
                        features(
                                """
                                {"messaging":{"queues":1,"ready":2},"configuration":{"documents":3},
                                 "keyspace":{"keys":1200,"bytes":0}}
                                """))
                .containsExactly(
                        "configuration 3 documents",
                        "queues 1 queue with 2 messages, 0 connections",
                        "redis 1,200 keys, 0 B");
    }

    private static List<String> features(String overview) {
        StringWriter out = new StringWriter();
        FeatureSummary.of(CliJson.parse(overview)).print(new PrintWriter(out), false);
        return out.toString().lines().skip(1).map(line -> line.replaceAll(" +", " ")).toList();
    }

    @ParameterizedTest
    @CsvSource({"90s, 90000", "30min, 1800000", "5m, 300000", "3h, 10800000", "1 D, 86400000"})
    void durationsAreParsed(String text, long ms) {
        assertThat(StatusHistoryPrinter.parseDurationMs(text)).isEqualTo(ms);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3", "0h", "2d", "-1h", "soon", "99999999999h"})
    void invalidDurationIsRejected(String text) {
        assertThatThrownBy(() -> StatusHistoryPrinter.parseDurationMs(text))
                .hasMessageContaining("allowed: 1s to 1d");
    }

    @Test
    void historyRowsShowMeansAndWorstValues() {
        StringBuilder times = new StringBuilder("0");
        StringBuilder up = new StringBuilder("5");
        for (int i = 1; i < 24; i++) {
            times.append(',').append(i * 60_000);
            up.append(',').append(i % 2 == 0 ? "null" : "3");
        }
        StringWriter out = new StringWriter();
        StatusHistoryPrinter.print(
                CliJson.parse(
                        "{\"atMs\":[%s],\"series\":{\"instancesUp\":[%s],\"publishedPerSecond\":[10,20]},\"events\":[{\"atMs\":0,\"kind\":\"ALARM\",\"text\":\"Publishers are blocked\"}]}"
                                .formatted(times, up)),
                3_600_000,
                new PrintWriter(out));
        assertThat(out.toString().lines().skip(1).limit(12)).allMatch(line -> line.contains(" 3 "));
        assertThat(out.toString()).contains(" 15 ", "Publishers are blocked");
    }
}
