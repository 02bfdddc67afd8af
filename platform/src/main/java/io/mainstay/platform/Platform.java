package io.mainstay.platform;

import java.util.random.RandomGenerator;

/// The environment that a component may access, injected when the component is created.
///
/// @param clock wall-clock and monotonic time
/// @param random thread-safe; seeded in a simulation, so secrets come from [Secrets] instead
/// @param disk the files under one data directory
/// @param threads named threads and periodic tasks
public record Platform(Clock clock, RandomGenerator random, Disk disk, Threads threads) {}
