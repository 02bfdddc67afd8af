package io.mainstay.it.system.check;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The numbered writes of one sequential writer, and their arrivals at each destination.
///
/// The writer never repeats a number. A write without a response may take effect at any later
/// time or never, but only once. Thread-safe.
public final class DeliveryHistory {

    private enum Outcome {
        UNKNOWN,
        ACKNOWLEDGED,
        ABORTED
    }

    private record Arrival(int number, boolean isRedelivery) {}

    private final String subject;
    private final Consumer<Violation> onViolation;
    private final List<Outcome> outcomes = new ArrayList<>();
    private final Map<String, List<Arrival>> arrivals = new TreeMap<>();

    public DeliveryHistory(
            String subject, List<String> destinations, Consumer<Violation> onViolation) {
        this.subject = subject;
        this.onViolation = onViolation;
        destinations.forEach(destination -> arrivals.put(destination, new ArrayList<>()));
    }

    /// Returns the number of a new write, whose outcome is unknown so far.
    public synchronized int begin() {
        outcomes.add(Outcome.UNKNOWN);
        return outcomes.size() - 1;
    }

    public synchronized void acknowledge(int number) {
        outcomes.set(number, Outcome.ACKNOWLEDGED);
    }

    public synchronized void abort(int number) {
        outcomes.set(number, Outcome.ABORTED);
    }

    /// @param isRedelivery whether the protocol told the consumer that it may be a repetition
    public synchronized void onArrival(String destination, int number, boolean isRedelivery) {
        arrivals.get(destination).add(new Arrival(number, isRedelivery));
    }

    /// Returns an action after which later writes may be lost, and later arrivals may repeat.
    public synchronized Runnable mark() {
        List<Outcome> known = List.copyOf(outcomes);
        Map<String, Integer> counts = new TreeMap<>();
        arrivals.forEach((destination, all) -> counts.put(destination, all.size()));
        return () -> rewind(known, counts);
    }

    private synchronized void rewind(List<Outcome> known, Map<String, Integer> counts) {
        for (int number = 0; number < outcomes.size(); number++) {
            if (outcomes.get(number) == Outcome.ACKNOWLEDGED) {
                outcomes.set(number, number < known.size() ? known.get(number) : Outcome.UNKNOWN);
            }
        }
        arrivals.forEach(
                (destination, all) ->
                        all.subList(counts.get(destination), all.size())
                                .replaceAll(arrival -> new Arrival(arrival.number, true)));
    }

    /// Returns the acknowledged writes that have not arrived.
    public synchronized List<Integer> missingAt(String destination) {
        Set<Integer> arrived = numbersAt(destination);
        return IntStream.range(0, outcomes.size())
                .filter(
                        number ->
                                outcomeOf(number) == Outcome.ACKNOWLEDGED
                                        && !arrived.contains(number))
                .boxed()
                .toList();
    }

    public synchronized boolean isComplete() {
        return arrivals.keySet().stream().allMatch(destination -> missingAt(destination).isEmpty());
    }

    /// Runs all checks but that of atomicity, at every destination.
    public synchronized void checkAll() {
        for (String destination : arrivals.keySet()) {
            checkLoss(destination);
            checkAtMostOnce(destination);
            checkOrder(destination);
        }
    }

    public synchronized void checkLoss(String destination) {
        missingAt(destination)
                .forEach(number -> report(Anomaly.LOSS, number, "is missing at " + destination));
    }

    /// Reports duplicates that are not flagged as redeliveries, and phantoms.
    public synchronized void checkAtMostOnce(String destination) {
        Set<Integer> unflagged = new HashSet<>();
        for (Arrival arrival : arrivals.get(destination)) {
            if (outcomeOf(arrival.number) == Outcome.ABORTED) {
                report(Anomaly.PHANTOM, arrival.number, "arrived at " + destination);
            } else if (!arrival.isRedelivery && !unflagged.add(arrival.number)) {
                report(Anomaly.DUPLICATE, arrival.number, "arrived again at " + destination);
            }
        }
    }

    /// Checks that no acknowledged write first arrives after a later write.
    public synchronized void checkOrder(String destination) {
        Set<Integer> seen = new HashSet<>();
        int highest = -1;
        for (Arrival arrival : arrivals.get(destination)) {
            if (seen.add(arrival.number)
                    && arrival.number < highest
                    && outcomeOf(arrival.number) == Outcome.ACKNOWLEDGED) {
                onViolation.accept(
                        new Violation(
                                subject,
                                Anomaly.ORDER,
                                arrival.isRedelivery ? "redelivered" : "acknowledged",
                                "%d arrived after %d at %s"
                                        .formatted(arrival.number, highest, destination)));
            }
            highest = Math.max(highest, arrival.number);
        }
    }

    /// Checks that each write has arrived at all destinations or at none.
    public synchronized void checkAtomicity() {
        Map<Integer, List<String>> reached = new TreeMap<>();
        for (String destination : arrivals.keySet()) {
            for (int number : numbersAt(destination)) {
                reached.computeIfAbsent(number, _ -> new ArrayList<>()).add(destination);
            }
        }
        reached.forEach(
                (number, destinations) -> {
                    if (destinations.size() < arrivals.size()) {
                        report(Anomaly.ATOMICITY, number, "arrived only at " + destinations);
                    }
                });
    }

    private Set<Integer> numbersAt(String destination) {
        return arrivals.get(destination).stream().map(Arrival::number).collect(Collectors.toSet());
    }

    /// A number that was never sent counts as aborted.
    private Outcome outcomeOf(int number) {
        return number >= 0 && number < outcomes.size() ? outcomes.get(number) : Outcome.ABORTED;
    }

    private void report(Anomaly anomaly, int number, String detail) {
        onViolation.accept(
                new Violation(
                        subject,
                        anomaly,
                        outcomeOf(number).name().toLowerCase(Locale.ROOT),
                        number + " " + detail));
    }
}
