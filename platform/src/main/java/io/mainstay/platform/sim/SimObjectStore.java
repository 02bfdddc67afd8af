package io.mainstay.platform.sim;

import io.mainstay.platform.ObjectStore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// An object store in memory, with seeded faults: failed requests, lost responses, writes that are
/// acknowledged but dropped or corrupted, and corrupted reads.
public final class SimObjectStore implements ObjectStore {

    private final TreeMap<String, byte[]> objects = new TreeMap<>();
    private final RandomGenerator random;
    private double faultRate;

    public SimObjectStore(RandomGenerator random) {
        this.random = random;
    }

    /// Sets the probability of each kind of fault; at 1 the store is down.
    public synchronized void setFaultRate(double rate) {
        faultRate = rate;
    }

    @Override
    public synchronized void put(String key, byte[] content) throws IOException {
        failSometimes();
        if (!isFaulty()) {
            objects.put(key, corruptSometimes(content.clone()));
        }
        failSometimes();
    }

    @Override
    public synchronized byte[] get(String key, long position, int length) throws IOException {
        failSometimes();
        byte[] content = objects.get(key);
        if (content == null || position + length > content.length) {
            throw new MissingObjectException(key);
        }
        return corruptSometimes(
                Arrays.copyOfRange(content, (int) position, (int) position + length));
    }

    @Override
    public synchronized void delete(String key) throws IOException {
        failSometimes();
        objects.remove(key);
        failSometimes();
    }

    @Override
    public synchronized List<String> list(String prefix) throws IOException {
        failSometimes();
        return keys(prefix);
    }

    /// Like [#list], without faults.
    public synchronized List<String> keys(String prefix) {
        return objects.tailMap(prefix).keySet().stream()
                .takeWhile(key -> key.startsWith(prefix))
                .toList();
    }

    private boolean isFaulty() {
        return faultRate > 0 && random.nextDouble() < faultRate;
    }

    private void failSometimes() throws IOException {
        if (isFaulty()) {
            throw faultRate >= 1
                    ? new InterruptedIOException("simulated object store timeout")
                    : new IOException("simulated object store failure");
        }
    }

    private byte[] corruptSometimes(byte[] bytes) {
        if (bytes.length > 0 && isFaulty()) {
            bytes[random.nextInt(bytes.length)] ^= 1;
        }
        return bytes;
    }
}
