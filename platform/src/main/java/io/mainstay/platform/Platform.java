package io.mainstay.platform;

import io.mainstay.common.memory.MemoryTree;

import java.util.random.RandomGenerator;

/// The environment that a component may access, injected when the component is created.
///
/// @param clock wall-clock and monotonic time
/// @param random thread-safe; seeded in a simulation, so secrets come from [Secrets] instead
/// @param disk the files under one data directory
/// @param threads named threads and periodic tasks
/// @param memory the node's accounts of heap and direct memory
public record Platform(
        Clock clock, RandomGenerator random, Disk disk, Threads threads, MemoryTree memory) {

    /// Creates a platform with the default memory limits of this JVM.
    public Platform(Clock clock, RandomGenerator random, Disk disk, Threads threads) {
        this(clock, random, disk, threads, MemoryTree.ofJvm(0));
    }
}
