package io.mainstay.bench.registry;

/// Prints whether a measurement met its performance goal.
final class GoalReporter {

    private GoalReporter() {}

    static void print(String goal, boolean met, String measured) {
        System.out.printf("goal %s: %s (%s)%n", met ? "met" : "MISSED", goal, measured);
    }
}
