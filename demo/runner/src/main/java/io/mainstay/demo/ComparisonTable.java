package io.mainstay.demo;

import java.io.PrintStream;
import java.util.List;

/// Prints the results of both scenario runs side by side.
final class ComparisonTable {

    private ComparisonTable() {}

    static void print(PrintStream out, ScenarioReport eureka, ScenarioReport streaming) {
        String line = "  %-24s %20s %20s   %s%n";
        out.printf(
                "%nSide by side: time until the last client saw the change, and failed orders%n");
        out.printf(
                line, "change", "stock Eureka starter", "Mainstay's starter", "stock Eureka (*)");
        List<ChangeTiming> others = streaming.changes();
        for (ChangeTiming one : eureka.changes()) {
            for (ChangeTiming other : others) {
                if (other.description().equals(one.description())) {
                    out.printf(
                            line,
                            one.description(),
                            formatCell(one),
                            formatCell(other),
                            one.stockEurekaResult());
                }
            }
        }
        out.flush();
    }

    private static String formatCell(ChangeTiming change) {
        String time = change.clientsMs().isEmpty() ? "-" : change.slowestClientMs() + " ms";
        return time + ", " + change.failedOrders();
    }
}
