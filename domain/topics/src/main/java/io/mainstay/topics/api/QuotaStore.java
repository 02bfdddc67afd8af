package io.mainstay.topics.api;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.Result;
import io.mainstay.common.codec.CodedBy;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Stores the cluster's client quotas. Thread-safe.
public interface QuotaStore {

    /// The maximum number of entities (users, client ids and pairs) with quotas.
    int MAX_ENTITIES = 10_000;

    QuotaSet current();

    /// Applies the changes atomically.
    CompletableFuture<Result<Result.Empty>> change(List<Change> changes);

    /// @param value greater than 0; `null` removes the quota
    record Change(
            QuotaEntity entity, QuotaKind kind, @CodedBy(Change.class) @Nullable Double value) {

        /// Writes the bits of the value, or 0.
        public static void write(FieldWriter out, @Nullable Double value) {
            out.number(value == null ? 0 : Double.doubleToLongBits(value));
        }

        public static @Nullable Double read(FieldReader in) {
            long bits = in.number();
            return bits == 0 ? null : Double.longBitsToDouble(bits);
        }
    }
}
