package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests the console's Overview and Nodes pages, and its banners for health and a lost connection.
abstract class ConsoleOverviewCases extends ConsoleCases {

    @Test
    void overviewShowsLiveMetrics() throws Exception {
        assertThat(eureka.register("ORDERS", "orders-1", LEASE_SECONDS)).isEqualTo(204);
        browser.awaitText(".tiles > div", "Instances\n1");
        Conditions.await(
                "ten plots with a line each",
                Duration.ofSeconds(60),
                () ->
                        Long.valueOf(10)
                                .equals(
                                        browser.script(
                                                "return document.querySelectorAll('.plot canvas').length")));
        Conditions.await(
                "heartbeats in the plot's heading",
                Duration.ofSeconds(60),
                () -> {
                    assertThat(eureka.renew("ORDERS", "orders-1")).isEqualTo(200);
                    return !browser.texts(".plot:first-child .figure").getFirst().matches("0/s|–");
                });
        browser.script("document.querySelector('.groups summary').click()");
        // The raft groups: meta, eight data groups, eight for services, one for in-memory queues
        // and one for single-replica queues. Other tables may show leftovers of other tests.
        assertThat(browser.texts("tbody tr").stream().filter(row -> row.contains("leader")))
                .hasSize(19)
                .first()
                .asString()
                .startsWith("meta");
        assertThat(browser.texts("tbody th")).contains("data 8", "memory");

        Object light = background();
        browser.choose(".theme select", "dark");
        Conditions.await(
                "another background", Duration.ofSeconds(60), () -> !background().equals(light));
        browser.choose(".theme select", "system");
        assertThat(browser.errors()).isEmpty();
    }

    private Object background() {
        return browser.script("return getComputedStyle(document.documentElement).backgroundColor");
    }

    @Test
    void nodesPageShowsFaultToleranceAndWhichNodesMayBeStopped() throws Exception {
        browser.click("Nodes");
        browser.awaitText("[role=status]", "One node: its data is lost if its machine fails.");
        browser.awaitText(".nodes .stop", "is the only node.");
        browser.awaitText(".groups th", "services 1");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    @LongTest
    void massExpiryShowsOneBannerAndNoFalseEmptyState() throws Exception {
        browser.awaitText(".health", "Healthy.");
        // Their port accepts connections. So they all miss heartbeats before any lease expires, but
        // are not proven dead.
        try (ServerSocket alive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            for (int i = 0; i < 12; i++) {
                String app = i % 2 == 0 ? "LOST-A" : "LOST-B";
                assertThat(eureka.register(app, "lost-" + i, 6, alive.getLocalPort()))
                        .isEqualTo(204);
            }
            releaseProtectedInstances();
        }
    }

    private void releaseProtectedInstances() throws Exception {
        // The first instances may expire before enough are missing to count as a mass loss.
        browser.awaitText(
                ".health", " instances stopped sending heartbeats at once, in 2 services.");
        assertThat(browser.texts(".health .banner")).hasSize(1);
        assertThat(browser.texts(".health .banner > p")).hasSize(2);
        browser.script("document.querySelector('.health summary').click()");
        browser.awaitText(".held th", "LOST-B");
        browser.awaitText(".held td", " of ");

        browser.click("Evict instances\u2026");
        browser.awaitText("dialog", " instances without heartbeats will be evicted");
        browser.click("Evict");
        browser.awaitText(".notice", "No services are currently registered.");
        browser.awaitText(".health", "Healthy.");
        browser.awaitText("[aria-label='Recent events'] li", "LOST-A");
        assertThat(browser.texts("main")).noneMatch(shown -> shown.contains("yet"));
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    @LongTest
    void lostConnectionIsReportedAndRestored() throws Exception {
        assertThat(eureka.register("ORDERS", "orders-1", LEASE_SECONDS)).isEqualTo(204);
        browser.click("Registry");
        browser.awaitText(SERVICES, "ORDERS");

        node.kill();
        browser.awaitText("[role=alert]", "Connection lost.");
        browser.awaitText("[role=alert]", "last seen at");
        // The page keeps the last known data and shows its age.
        browser.awaitText(SERVICES, "ORDERS");

        node.restart();
        browser.awaitNoText("[role=alert]", "Connection lost.");
        assertThat(eureka.register("PAYMENT", "payment-1", LEASE_SECONDS)).isEqualTo(204);
        browser.awaitText(SERVICES, "PAYMENT");
        // The event stream reopens some time after the first successful poll.
        AtomicInteger next = new AtomicInteger(2);
        Conditions.await(
                "a change that came after the restart",
                Duration.ofSeconds(60),
                () -> {
                    eureka.register("PAYMENT", "payment-" + next.getAndIncrement(), LEASE_SECONDS);
                    return browser.texts(".detail td").stream()
                            .anyMatch(shown -> shown.contains("payment-"));
                });
    }
}
