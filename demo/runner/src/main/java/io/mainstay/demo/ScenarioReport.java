package io.mainstay.demo;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/// Collects the changes and checks of one scenario run, and prints them as tables.
final class ScenarioReport {
    private final String libraryName;
    private final List<ChangeTiming> changes = new ArrayList<>();
    private final List<Check> checks = new ArrayList<>();
    private String orderSummary = "";

    private record Check(String description, boolean passed, String detail) {}

    /// @param libraryName the display name of the client library
    ScenarioReport(String libraryName) {
        this.libraryName = libraryName;
    }

    void addChange(ChangeTiming change) {
        changes.add(change);
    }

    void addCheck(String description, boolean passed, String detail) {
        checks.add(new Check(description, passed, detail));
    }

    /// @param counts the order counts, formatted for display
    void setOrderSummary(String counts) {
        orderSummary = counts;
    }

    List<ChangeTiming> changes() {
        return List.copyOf(changes);
    }

    boolean allPassed() {
        return checks.stream().allMatch(Check::passed);
    }

    void print(PrintStream out, String registry) {
        String line = "  %-24s %12s %13s %14s   %s%n";
        out.printf(
                "%nPropagation times in this run, for %s and its clients with %s:%n",
                registry, libraryName);
        out.printf(line, "change", "registry", "last client", "orders failed", "stock Eureka (*)");
        for (ChangeTiming change : changes) {
            out.printf(
                    line,
                    change.description(),
                    change.registryMs() + " ms",
                    change.clientsMs().isEmpty() ? "-" : change.slowestClientMs() + " ms",
                    change.failedOrders(),
                    change.stockEurekaResult());
        }
        out.printf("%nOrders: %s.%n", orderSummary);
        out.println("Checks:");
        for (Check check : checks) {
            out.printf(
                    "  %-4s %s (%s)%n",
                    check.passed() ? "ok" : "NO", check.description(), check.detail());
        }
        out.flush();
    }

    /// Prints the explanation of the stock Eureka column, once for all tables.
    static void printFootnote(PrintStream out) {
        out.println(
                """

                (*) Time until the last client saw the change, and failed orders, on a Spring Eureka server with default settings
                    and the stock Eureka starter (fetch 1 s, renewal 1 s, lease 3 s, as here). Measured by './mainstay demo --peer'
                    and './mainstay bench registry', not in this run. The clients' default settings add up to 30 s.
                    A new instance is timed from its registration, every other change from the action that caused it.
                """);
    }
}
