package io.mainstay.keyspace.view;

import java.util.Arrays;

/// The version of the last removal of a key, in a fixed number of hash buckets.
///
/// WATCH needs it for a key that was absent, then created and removed again. Keys that share a
/// bucket can cause a needless abort, but never a missed one.
public final class RemovalVersions {

    private static final int WIDTH = 32;

    static final int BUCKETS = WIDTH * WIDTH * WIDTH;

    private final long[][][] versions;

    private RemovalVersions(long[][][] versions) {
        this.versions = versions;
    }

    /// Returns a table in which every key counts as removed at `version`.
    static RemovalVersions allAt(long version) {
        long[] leaf = new long[WIDTH];
        Arrays.fill(leaf, version);
        long[][] middle = new long[WIDTH][];
        Arrays.fill(middle, leaf);
        long[][][] top = new long[WIDTH][][];
        Arrays.fill(top, middle);
        return new RemovalVersions(top);
    }

    /// Returns a table with the given version for each bucket.
    static RemovalVersions of(long[] buckets) {
        long[][][] top = new long[WIDTH][WIDTH][];
        for (int leaf = 0; leaf < WIDTH * WIDTH; leaf++) {
            top[leaf / WIDTH][leaf % WIDTH] =
                    Arrays.copyOfRange(buckets, leaf * WIDTH, (leaf + 1) * WIDTH);
        }
        return new RemovalVersions(top);
    }

    public static int bucketOf(String namespace, int database, int keyHash) {
        return (keyHash + namespace.hashCode() * 31 + database) & (BUCKETS - 1);
    }

    public long get(int bucket) {
        return versions[bucket / WIDTH / WIDTH][bucket / WIDTH % WIDTH][bucket % WIDTH];
    }

    public RemovalVersions with(int bucket, long version) {
        int high = bucket / WIDTH / WIDTH;
        int middle = bucket / WIDTH % WIDTH;
        long[][][] copy = versions.clone();
        copy[high] = copy[high].clone();
        copy[high][middle] = copy[high][middle].clone();
        copy[high][middle][bucket % WIDTH] = version;
        return new RemovalVersions(copy);
    }
}
