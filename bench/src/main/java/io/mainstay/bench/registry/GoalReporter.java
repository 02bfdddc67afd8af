package io.mainstay.bench.registry;

/// What a figure was meant to be.
final class GoalReporter {

    private GoalReporter() {}

    static void print(String goal, boolean met, String measured) {
        System.out.printf("goal %s: %s (%s)%n", met ? "met" : "MISSED", goal, measured);
    }
}
