package io.mainstay.kernel.cluster;

import java.util.Set;
import java.util.stream.Collectors;

/// A reason why a running node should not lead raft groups.
public enum Impairment {
    /// Its free disk space is below the watermark.
    DISK_LOW("disk-low", "low on disk"),
    /// Its memory alarm is on.
    MEMORY_LOW("memory-low", "low on memory"),
    /// Its processor, disk or network is far slower than those of the other nodes.
    SLOW("slow", "much slower than the other nodes"),
    /// It lacks a link that other nodes have, see [OutageDetector].
    PARTITIONED("partitioned", "partitioned from some nodes");

    private final String code;
    private final String description;

    Impairment(String code, String description) {
        this.code = code;
        this.description = description;
    }

    /// Returns the name used in the admin API.
    public String code() {
        return code;
    }

    /// Returns the words that follow "the node is".
    public static String describe(Set<Impairment> impairments) {
        return impairments.stream()
                .sorted()
                .map(each -> each.description)
                .collect(Collectors.joining(" and "));
    }
}
