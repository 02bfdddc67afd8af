package io.mainstay.access.command;

import io.mainstay.access.api.Quota;
import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;

/// Encodes quotas as a count, then each kind and its 8-byte limit, in the order of the kinds' numbers.
public final class QuotasCodec {

    private QuotasCodec() {}

    public static void write(FieldWriter out, Map<Quota, Long> quotas) {
        out.count(quotas.size());
        quotas.entrySet().stream()
                .sorted(Comparator.comparingInt(quota -> quota.getKey().number()))
                .forEach(
                        quota ->
                                FieldCodec.FIXED_LONG.write(
                                        out.number(quota.getKey().number()), quota.getValue()));
    }

    public static Map<Quota, Long> read(FieldReader in) {
        Map<Quota, Long> quotas = new EnumMap<>(Quota.class);
        for (int left = in.count(1); left > 0; left--) {
            int number = (int) in.number();
            quotas.put(
                    Check.present(Quota.ofNumber(number), "Unknown quota number %d", number),
                    FieldCodec.FIXED_LONG.read(in));
        }
        return Map.copyOf(quotas);
    }
}
