package io.mainstay.kernel.group;

import io.mainstay.platform.Platform;

import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/// One life of a node of a simulation, as what runs on its groups sees it: from a start to the end of the process.
public final class SimHost {

    private final SimNode member;
    private final int incarnation;
    private final Platform platform;
    private final RandomGenerator random;

    SimHost(SimNode member, Platform platform, RandomGenerator random) {
        this.member = member;
        this.incarnation = member.incarnation;
        this.platform = platform;
        this.random = random;
    }

    /// Throws if it does not hold: the run has failed.
    public static void require(boolean holds, String message, Object... args) {
        SimChecker.require(holds, message, args);
    }

    /// From 1 on.
    public int node() {
        return member.id;
    }

    /// Whether it goes on.
    public boolean isAlive() {
        return member.up && member.incarnation == incarnation;
    }

    public Platform platform() {
        return platform;
    }

    public RandomGenerator random() {
        return random;
    }

    /// Simulated time, everybody's.
    public long nanos() {
        return member.now();
    }

    public RaftGroups groups() {
        return member.groups;
    }

    public RaftGroup group(int id) {
        return member.group(id);
    }

    /// The term in which the node takes commands of the group, or -1.
    public int leadingTerm(int group) {
        return isAlive() ? member.group(group).activeLeaderTerm() : -1;
    }

    /// The last offset that the node's views show.
    public long publishedOffset(int group) {
        return member.publishedOffsets[group];
    }

    /// Runs `task` after so long, unless the process has ended.
    public void schedule(long nanos, Runnable task) {
        if (isAlive()) {
            member.schedule(nanos, task);
        }
    }

    /// Runs `task` after so long, whatever becomes of the node.
    public void scheduleExternal(long nanos, Runnable task) {
        member.scheduleExternal(nanos, task);
    }

    /// Runs `task` again and again, at once for the first time.
    public void every(long nanos, Runnable task) {
        schedule(
                0,
                () -> {
                    task.run();
                    schedule(nanos, () -> every(nanos, task));
                });
    }

    /// Something that runs one task after the other, each a moment later.
    public Executor eventLoop(int longestNanos) {
        // In an array, for the lambda.
        long[] last = {0};
        return task -> {
            last[0] = Math.max(last[0], nanos() + random.nextInt(longestNanos));
            schedule(last[0] - nanos(), task);
        };
    }

    /// What was asked of the kernel from outside of its own events is taken up.
    public void afterExternalCall() {
        if (isAlive()) {
            member.afterStep();
        }
    }
}
