package io.mainstay.transactions.state;

import org.jspecify.annotations.Nullable;

/// A value that one transaction after the other has. They share one object: each that is kept has to be copied by the collector.
final class LastValueInterner<T> {

    private @Nullable T last;

    /// An object that is equal to this one.
    T intern(T value) {
        T previous = last;
        if (previous != null && previous.equals(value)) {
            return previous;
        }
        last = value;
        return value;
    }
}
