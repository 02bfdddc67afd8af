package io.mainstay.server.history;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.Consumer;

/// Wraps a file whose failure is tolerated. The first I/O error closes the file and is reported
/// once. Later operations do nothing, so the owner continues in memory. Not thread-safe.
final class BestEffortFile<T extends Closeable> implements Closeable {

    interface Opener<T> {
        T open() throws IOException;
    }

    interface Operation<T> {
        void apply(T file) throws IOException;
    }

    private final Consumer<IOException> onFailure;
    private @Nullable T file;

    private BestEffortFile(Consumer<IOException> onFailure) {
        this.onFailure = onFailure;
    }

    static <T extends Closeable> BestEffortFile<T> open(
            Opener<T> opener, Consumer<IOException> onFailure) {
        BestEffortFile<T> result = new BestEffortFile<>(onFailure);
        try {
            result.file = opener.open();
        } catch (IOException e) {
            onFailure.accept(e);
        }
        return result;
    }

    void use(Operation<T> operation) {
        T open = file;
        if (open != null) {
            try {
                operation.apply(open);
            } catch (IOException e) {
                close();
                onFailure.accept(e);
            }
        }
    }

    @Override
    public void close() {
        T open = file;
        file = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                onFailure.accept(e);
            }
        }
    }
}
