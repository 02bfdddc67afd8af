package io.mainstay.server.objectstore;

import io.mainstay.platform.ObjectStore;

import java.io.IOException;
import java.util.List;

/// The object store as a drill sees it: rejects every change without a request.
record ReadOnlyObjectStore(ObjectStore source) implements ObjectStore {

    private static final String REJECTION = "a drill does not change the object store";

    @Override
    public void put(String key, byte[] content) throws IOException {
        throw new RejectedException(REJECTION);
    }

    @Override
    public byte[] get(String key, long position, int length) throws IOException {
        return source.get(key, position, length);
    }

    @Override
    public void delete(String key) throws IOException {
        throw new RejectedException(REJECTION);
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return source.list(prefix);
    }
}
