package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs `mainstay demo sale` with few buyers while services and the node are killed. The databases
/// must be consistent at the end.
@LongTest
@Tag("demo")
class SaleTest {

    @TempDir Path directory;

    private JavaProcess sale(String... more) {
        List<String> arguments =
                List.of(
                        "--buyers",
                        "400",
                        "--lamps",
                        "60",
                        "--node-flags=-XX:TieredStopAtLevel=1",
                        "--server-classpath",
                        JavaProcess.sameClasspath(),
                        "--sale-dir",
                        ExamplePaths.sale().toString());
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of(more));
        return JavaProcess.start(
                new JavaProcess.Command(
                        "sale",
                        JavaProcess.sameJava(),
                        List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"),
                        ExamplePaths.demo().resolve("classes")
                                + File.pathSeparator
                                + JavaProcess.sameClasspath(),
                        "io.mainstay.demo.sale.SaleDemo",
                        all,
                        directory.resolve("sale.log")));
    }

    private static void awaitEnd(JavaProcess sale) {
        Conditions.await("the end of the sale", Duration.ofMinutes(15), () -> !sale.isAlive());
    }

    @Test
    void nothingIsOversoldAndEveryPaidOrderIsNotified() {
        assertConsistent();
    }

    @Test
    void saleIsConsistentOverRocketMqAndRedis() {
        assertConsistent("--rocketmq", "--redis");
    }

    private void assertConsistent(String... options) {
        try (JavaProcess sale = sale(options)) {
            awaitEnd(sale);
            assertThat(sale.exitCode()).as(sale.log()).isZero();
            assertThat(sale.log()).contains("Every check held.");
        }
    }

    @Test
    void stockServiceThatSkipsCompensationIsDetected() {
        try (JavaProcess sale = sale("--forgetful")) {
            awaitEnd(sale);
            assertThat(sale.exitCode()).as(sale.log()).isEqualTo(1);
            assertThat(sale.log())
                    .contains("NO   every reservation is settled", "Not every check held.");
        }
    }

    /// The button is disabled at first. A buyer who solves the challenge gets a lamp and pays.
    @Test
    void aPersonBuysOnThePageAndTheMapShowsEveryEdge() throws Exception {
        try (JavaProcess sale = sale("--keep");
                HeadlessBrowser browser = HeadlessBrowser.open()) {
            Pattern address = Pattern.compile("The sale: (\\S+)");
            String url =
                    Conditions.awaitValue(
                            "the address of the shop",
                            Duration.ofMinutes(5),
                            () -> {
                                Matcher found = address.matcher(sale.log());
                                return found.find() ? found.group(1) : null;
                            });
            browser.navigate(url);
            browser.awaitText("#name", "lamp");
            browser.awaitText("#buy", "Not yet");
            browser.awaitText("#clock", "It is open.");
            browser.awaitText("#question", " = ?");
            browser.script(
                    """
                    const [one, other] = document.getElementById("question").innerText.match(/\\d+/g);
                    document.getElementById("user").value = "ann";
                    document.getElementById("answer").value = Number(one) + Number(other);
                    """);
            browser.click("Buy");
            browser.awaitText("#said", "It is yours");
            browser.click("Pay");
            browser.awaitText("#said", "Paid. Thank you.");
            assertServiceMap(sale, browser);
        }
    }

    private static void assertServiceMap(JavaProcess sale, HeadlessBrowser browser)
            throws Exception {
        Matcher console = Pattern.compile("The service map: (\\S+)/#/map").matcher(sale.log());
        assertThat(console.find()).isTrue();
        String url = console.group(1);
        String last = "service:ORDER TRANSACTION service:NOTIFICATION";
        Conditions.await(
                "the notification",
                Duration.ofMinutes(1),
                () -> ServiceMapView.read(url, "").edges().containsKey(last));
        assertThat(ServiceMapView.read(url, "").edges())
                .containsOnlyKeys(
                        "route:page REQUEST service:PRODUCT",
                        "route:orders REQUEST service:ORDER",
                        "route:payments REQUEST service:PAYMENT",
                        "service:ORDER WRITE queue:sale.wishes:/",
                        "queue:sale.wishes:/ READ service:ORDER",
                        "service:ORDER WRITE exchange:sale.unpaid:/",
                        "exchange:sale.unpaid:/ BINDING queue:sale.unpaid:/",
                        "queue:sale.unpaid:/ READ service:ORDER",
                        "service:PAYMENT TRANSACTION service:ORDER",
                        "service:PAYMENT TRANSACTION service:STOCK",
                        "service:PAYMENT TRANSACTION service:PAYMENT",
                        last);
        browser.navigate(url + "/#/map");
        browser.awaitText(".vertex", "NOTIFICATION");
        browser.saveScreenshot(Path.of("target", "sale-map.png"));
    }
}
