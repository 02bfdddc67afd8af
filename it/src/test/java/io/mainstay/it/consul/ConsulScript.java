package io.mainstay.it.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates requests from a seed. `$INDEX(key)` and `$SESSION(n)` stand for values that differ between servers.
final class ConsulScript {
    record Step(String method, String path, String body) {}

    private final Random random;

    ConsulScript(long seed) {
        random = new Random(seed);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String key() {
        return pick("a", "ab", "a/", "a/b", "a/b/c", "a/c", "b", "é");
    }

    private String session() {
        return "$SESSION(" + random.nextInt(3) + ")";
    }

    private String index(String key) {
        return pick("0", "999999", "$INDEX(" + key + ")", "$INDEX(" + key + ")");
    }

    private String status() {
        return pick("passing", "passing", "warning", "critical");
    }

    Step next() {
        return switch (random.nextInt(4)) {
            case 0, 1 -> keys();
            case 2 -> registration();
            default -> new Step("GET", discovery(), "");
        };
    }

    private static Step put(String path, String body) {
        return new Step("PUT", path, body);
    }

    private Step keys() {
        String key = key();
        return switch (random.nextInt(12)) {
            case 0, 1, 2, 3 ->
                    put(
                            "kv/"
                                    + key
                                    + "?flags="
                                    + pick("0", "18446744073709551615")
                                    + pick(
                                            "",
                                            "&cas=" + index(key),
                                            "&acquire=" + session(),
                                            "&release=" + session()),
                            pick("", "x", "y"));
            case 4 ->
                    new Step(
                            "DELETE", "kv/" + key + pick("", "?recurse", "?cas=" + index(key)), "");
            case 5, 6 ->
                    put(
                            "txn",
                            Stream.generate(this::operation)
                                    .limit(1 + random.nextInt(3))
                                    .collect(Collectors.joining(",", "[", "]")));
            case 7 ->
                    put(
                            "session/create",
                            "{'LockDelay':'0s','Behavior':'%s'%s}"
                                    .formatted(
                                            pick("release", "delete"),
                                            pick(
                                                    "",
                                                    ",'TTL':'1h'",
                                                    ",'NodeChecks':['disk']",
                                                    ",'ServiceChecks':[{'ID':'service:web1'}]",
                                                    ",'Node':'ext1','NodeChecks':['ping']")));
            case 8 ->
                    random.nextBoolean()
                            ? put("session/" + pick("destroy/", "renew/") + session(), "")
                            : new Step(
                                    "GET",
                                    "session/" + pick("list", "node/ext1", "info/" + session()),
                                    "");
            default ->
                    new Step(
                            "GET",
                            "kv/"
                                    + pick(key, key, "")
                                    + pick(
                                            "",
                                            "?raw",
                                            "?recurse",
                                            "?keys",
                                            "?keys&separator=/",
                                            "?keys&separator=b"),
                            "");
        };
    }

    private String operation() {
        String key = key();
        return "{'KV':{'Verb':'%s','Key':'%s','Value':'%s','Index':%s,'Session':'%s'}}"
                .formatted(
                        pick(
                                "set",
                                "cas",
                                "lock",
                                "unlock",
                                "get",
                                "get-tree",
                                "check-index",
                                "check-session",
                                "check-not-exists",
                                "delete",
                                "delete-tree",
                                "delete-cas"),
                        key,
                        pick("eA==", "eg=="),
                        index(key),
                        session());
    }

    private Step registration() {
        String name = pick("web", "db");
        String id = name + pick("1", "2");
        String node = pick("ext1", "ext2");
        String check = pick("service:" + id, "service:" + id, "extra-" + id, "disk");
        String fields =
                "'ID':'%s','Port':%s,'Tags':%s,'Meta':%s,'Address':'%s'%s"
                        .formatted(
                                id,
                                pick("80", "81"),
                                id.endsWith("1") ? "['a','B']" : "['a']",
                                pick("{}", "{'v':'1'}", "{'v':'2'}"),
                                id.endsWith("1") ? "127.0.0.7" : "",
                                pick("", ",'Weights':{'Passing':500,'Warning':0}"));
        return switch (random.nextInt(14)) {
            case 0, 1, 2 ->
                    put(
                            "agent/service/register" + pick("", "", "?replace-existing-checks"),
                            "{'Name':'%s',%s%s}"
                                    .formatted(
                                            name,
                                            fields,
                                            pick(
                                                    "",
                                                    ",'Check':{'TTL':'1h'}",
                                                    ",'Checks':[{'TTL':'1h','Status':'passing'}]")));
            case 3 ->
                    put(
                            pick(
                                    "agent/service/deregister/" + id,
                                    "agent/check/deregister/" + check),
                            "");
            case 4, 5 ->
                    put(
                            "agent/check/register",
                            "{%s,'TTL':'1h','Status':'%s'}"
                                    .formatted(
                                            pick(
                                                    "'Name':'disk'",
                                                    "'Name':'extra-%s','ServiceID':'%s'"
                                                            .formatted(id, id)),
                                            status()));
            case 6, 7 ->
                    put(
                            "agent/check/"
                                    + pick("pass/", "pass/", "warn/", "fail/")
                                    + check
                                    + pick("", "?note=n"),
                            "");
            case 8 ->
                    put(
                            "agent/check/update/" + check,
                            "{'Status':'%s','Output':'o'}".formatted(status()));
            case 9 ->
                    put(
                            pick("agent/maintenance", "agent/service/maintenance/" + id)
                                    + "?enable="
                                    + pick("true", "true&reason=r", "false", "false", "false"),
                            "");
            case 10 ->
                    put(
                            "catalog/deregister",
                            "{'Node':'%s'%s}"
                                    .formatted(
                                            node,
                                            pick(
                                                    "",
                                                    ",'ServiceID':'" + id + "'",
                                                    ",'CheckID':'ping'")));
            default ->
                    put(
                            "catalog/register",
                            "{'Node':'%s','Address':'127.0.0.%s','NodeMeta':{'rack':'%s'},'SkipNodeUpdate':%s%s%s}"
                                    .formatted(
                                            node,
                                            pick("8", "9"),
                                            pick("1", "2"),
                                            pick("true", "false"),
                                            pick(
                                                    "",
                                                    ",'Service':{'Service':'"
                                                            + name
                                                            + "',"
                                                            + fields
                                                            + "}"),
                                            pick(
                                                    "",
                                                    ",'Check':{'Name':'ping','Status':'"
                                                            + status()
                                                            + "'}",
                                                    ",'Check':{'Name':'c-%s','ServiceID':'%s','Status':'%s'}"
                                                            .formatted(id, id, status()))));
        };
    }

    private String discovery() {
        String name = pick("web", "db", "WEB");
        String options =
                pick("?", "?tag=b", "?tag=a&tag=B", "?node-meta=rack:1", "?consistent", "?stale");
        return switch (random.nextInt(8)) {
            case 0, 1 -> "health/service/" + name + options + pick("", "&passing");
            case 2, 3 ->
                    "health/service/"
                            + name
                            + "?filter="
                            + URLEncoder.encode(
                                    pick("%s", "not %s", "%s and %s or %s", "%s and not (%s or %s)")
                                            .formatted(comparison(), comparison(), comparison()),
                                    UTF_8);
            case 4 -> "catalog/service/" + name + options;
            case 5 ->
                    "catalog/"
                            + pick(
                                    "services",
                                    "services?node-meta=rack:2",
                                    "nodes",
                                    "node/ext1",
                                    "node-services/ext2",
                                    "datacenters");
            case 6 ->
                    "health/"
                            + pick(
                                    "checks/" + name,
                                    "node/ext1",
                                    "node/ip-127-0-0-1",
                                    "state/any",
                                    "state/" + status());
            default ->
                    "agent/"
                            + pick(
                                    "services",
                                    "checks",
                                    "service/web1",
                                    "health/service/id/db1?format=text",
                                    "health/service/name/web?format=text");
        };
    }

    private String comparison() {
        return pick(
                "Service.Port == 80",
                "Service.Meta.v != \"1\"",
                "Service.Meta[\"v\"] == 2",
                "B in Service.Tags",
                "b not in Service.Tags",
                "Service.Tags contains `a`",
                "v in Service.Meta",
                "Service.Meta is empty",
                "Service.Tags is not empty",
                "Checks.Status == critical",
                "Checks.Status != passing",
                "Node.Node matches \"^ext[0-1]\"",
                "Service.ID not matches `2$`",
                "xt in Node.Node",
                "Service.EnableTagOverride == false",
                "Service.Weights.Passing != 1",
                "Service.Unknown == 1");
    }
}
