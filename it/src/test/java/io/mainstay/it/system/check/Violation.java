package io.mainstay.it.system.check;

/// One broken guarantee.
///
/// @param subject the name of the history
/// @param circumstance a word that tells causes apart, such as the write's outcome or the
///     condition of the node that was read
public record Violation(String subject, Anomaly anomaly, String circumstance, String detail) {

    /// Returns the columns by which [ExpectedFailures] lists it.
    public String key() {
        return subject + " " + anomaly + " " + circumstance;
    }
}
