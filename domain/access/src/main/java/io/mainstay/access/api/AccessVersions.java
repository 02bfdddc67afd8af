package io.mainstay.access.api;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.WriteCondition;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Computes the versions that the [WriteCondition] of [AccessControl#when] compares. No password or
/// secret is a part of them.
///
/// A replay of the log compares them again, so the fields and their order are a stored format.
public final class AccessVersions {

    private AccessVersions() {}

    public static long of(UserInfo user) {
        List<String> fields =
                new ArrayList<>(
                        List.of("" + user.role().number(), user.home(), "" + user.changedMs()));
        fields.addAll(user.namespaces());
        return WriteCondition.versionOf(FieldCodec.TEXT.list(), fields);
    }

    public static long of(AccessKey key) {
        return WriteCondition.versionOf(
                FieldCodec.TEXT.list(), List.of(key.user(), "" + key.changedMs()));
    }

    /// @param quotas only those that are set
    public static long ofNamespace(Map<Quota, Long> quotas) {
        Map<Integer, Long> byNumber = new TreeMap<>();
        quotas.forEach((kind, limit) -> byNumber.put(kind.number(), limit));
        return WriteCondition.versionOf(FieldCodec.LONG.by(FieldCodec.INT), byNumber);
    }
}
