package io.mainstay.platform;

import java.util.random.RandomGenerator;

/// The environment that a component may access, injected when the component is created.
///
/// @param clock wall-clock and monotonic time
/// @param random seeded in a simulation; never used for secrets, which come from [Secrets]
/// @param disk the files under one data directory
/// @param threads named threads and periodic tasks
public record Platform(Clock clock, RandomGenerator random, Disk disk, Threads threads) {}
