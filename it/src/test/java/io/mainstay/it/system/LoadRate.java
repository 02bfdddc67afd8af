package io.mainstay.it.system;

/// The rate of the loads of a run.
///
/// @param factor multiplies each load's own rate
/// @param minProgress how often each operation must succeed after a fault
record LoadRate(int factor, int minProgress) {

    /// Three successes include an operation that began after the fault.
    static final LoadRate NORMAL = new LoadRate(1, 3);

    static final LoadRate HIGH = new LoadRate(20, 30);
}
