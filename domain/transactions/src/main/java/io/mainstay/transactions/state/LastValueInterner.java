package io.mainstay.transactions.state;

import org.jspecify.annotations.Nullable;

/// Lets consecutive transactions share one instance of an equal value. That reduces the retained
/// objects that the garbage collector must copy.
final class LastValueInterner<T> {

    private @Nullable T last;

    /// Returns the previous instance if it equals `value`, otherwise `value`.
    T intern(T value) {
        T previous = last;
        if (previous != null && previous.equals(value)) {
            return previous;
        }
        last = value;
        return value;
    }
}
