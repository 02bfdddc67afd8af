package io.mainstay.transactions.state;

import org.jspecify.annotations.Nullable;

/// A value that one transaction after the other has. They share one object: each that is kept has to be copied by the collector.
final class Repeated<T> {

    private @Nullable T last;

    /// An object that is equal to this one.
    T shared(T value) {
        T known = last;
        if (known != null && known.equals(value)) {
            return known;
        }
        last = value;
        return value;
    }
}
