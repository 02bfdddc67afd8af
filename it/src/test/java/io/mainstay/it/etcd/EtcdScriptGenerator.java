package io.mainstay.it.etcd;

import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Generates requests on so few keys and leases that they interact. Some are invalid.
final class EtcdScriptGenerator {

    record Step(String path, String body) {}

    private final Random random;
    private long revision;

    EtcdScriptGenerator(long seed) {
        random = new Random(seed);
    }

    Step next(long currentRevision) {
        revision = currentRevision;
        return switch (random.nextInt(20)) {
            case 0, 1, 2, 3, 4 -> new Step("kv/put", put());
            case 5, 6, 7, 8 -> new Step("kv/range", range());
            case 9 -> new Step("kv/deleterange", delete());
            case 10 -> new Step("lease/grant", "{'TTL':3600,'ID':" + lease() + "}");
            case 11 ->
                    new Step(
                            pick("lease/revoke", "lease/keepalive", "lease/leases"),
                            "{'ID':" + lease() + "}");
            case 12 -> new Step("lease/timetolive", "{'keys':true,'ID':" + lease() + "}");
            case 13 ->
                    new Step(
                            "kv/compaction",
                            "{'physical':true,'revision':" + Math.max(1, recent() - 3) + "}");
            default -> new Step("kv/txn", txn(2));
        };
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String maybe(int oneIn, String field) {
        return random.nextInt(oneIn) == 0 ? "," + field : "";
    }

    private long recent() {
        return Math.max(0, revision + 1 - random.nextInt(12));
    }

    private String lease() {
        return pick("1", "'2'", "9007199254740993");
    }

    /// With more than six keys, etcd's sort is not stable.
    private String key() {
        return "'key':<"
                + (random.nextInt(100) == 0 ? "" : pick("a", "a/1", "a/2", "b", "c", "\u00e9"))
                + ">";
    }

    private String value() {
        return "'value':<" + pick("", "x", "y", "\u00e9") + ">";
    }

    private String keys() {
        return key() + maybe(2, "'range_end':<" + pick("a0", "b", "d", "\u00ff", "\0") + ">");
    }

    private String put() {
        return "{"
                + key()
                + maybe(2, value())
                + maybe(4, "'lease':" + lease())
                + maybe(2, "'prevKv':true")
                + maybe(12, "'ignore_value':true")
                + maybe(12, "'ignore_lease':true")
                + "}";
    }

    private String delete() {
        return "{" + keys() + maybe(2, "'prev_kv':true") + "}";
    }

    private String range() {
        return "{"
                + keys()
                + maybe(3, "'limit':" + random.nextInt(-1, 4))
                + maybe(4, "'revision':" + recent())
                + maybe(
                        2,
                        "'sort_order':"
                                + pick("'ASCEND'", "2")
                                + ",'sort_target':"
                                + random.nextInt(5))
                + maybe(3, pick("'keys_only'", "'count_only'", "'serializable'") + ":true")
                + maybe(
                        3,
                        "'"
                                + pick("min", "max")
                                + pick("_mod", "_create")
                                + "_revision':"
                                + recent())
                + "}";
    }

    private String compare() {
        return "{"
                + keys()
                + ",'result':"
                + random.nextInt(4)
                + ","
                + pick(
                        "'target':'VERSION','version':" + random.nextInt(3),
                        "'target':'CREATE','create_revision':" + pick("0", "" + recent()),
                        "'target':'MOD','mod_revision':" + recent(),
                        "'target':'VALUE'," + value(),
                        "'target':'LEASE','lease':" + random.nextInt(3))
                + "}";
    }

    private String txn(int depth) {
        return "{'compare':%s,'success':%s,'failure':%s}"
                .formatted(
                        some(3, this::compare),
                        some(4, () -> operation(depth)),
                        some(3, () -> operation(depth)));
    }

    private List<String> some(int bound, Supplier<String> element) {
        return Stream.generate(element).limit(random.nextInt(bound)).toList();
    }

    private String operation(int depth) {
        return switch (random.nextInt(depth == 0 ? 5 : 6)) {
            case 0, 1 -> "{'request_put':" + put() + "}";
            case 2, 3 -> "{'request_range':" + range() + "}";
            // etcd does not check a delete without an upper bound against the puts.
            case 4 -> "{'request_delete_range':" + delete().replace("\0", "z") + "}";
            default -> "{'request_txn':" + txn(depth - 1) + "}";
        };
    }
}
