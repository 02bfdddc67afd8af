package io.mainstay.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Reads the processing steps that the shop's instances have recorded in their shared directory.
record OrderLedger(Path directory) {
    /// Returns the numbers of the orders for which `step` is recorded: `paid`, `notified`,
    /// `redelivered`, or `recognised` (redelivered and found to be already paid).
    Set<Long> recordedOrders(String step) throws IOException {
        Set<Long> orders = new TreeSet<>();
        Path entries = directory.resolve(step);
        if (Files.exists(entries)) {
            try (Stream<Path> files = Files.list(entries)) {
                files.forEach(file -> orders.add(Long.valueOf(file.getFileName().toString())));
            }
        }
        return orders;
    }
}
