package io.mainstay.it;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Generates a script of Eureka calls from a seed. It uses few applications and ids, so that calls
/// affect each other. One call in ten is invalid on purpose.
final class EurekaScriptGenerator {
    private static final List<String> APPS = List.of("ORDERS", "PAYMENT", "STOCK");
    private static final List<String> STATUSES =
            List.of("UP", "DOWN", "STARTING", "OUT_OF_SERVICE", "UNKNOWN");

    /// The statuses that an application reports for itself. Only operators set OUT_OF_SERVICE.
    private static final List<String> OWN_STATUSES = List.of("UP", "DOWN", "STARTING");

    private static final String JSON = "application/json";
    private static final int LEASE_SECONDS = 600;

    private final Random random;
    private long dirtyMs = 1_700_000_000_000L;

    private final boolean overrides;

    private EurekaScriptGenerator(long seed, boolean overrides) {
        this.random = new Random(seed);
        this.overrides = overrides;
    }

    /// @param overrides whether operators override statuses between the calls of the applications
    static List<ScriptedCall> of(long seed, int calls, boolean overrides) {
        EurekaScriptGenerator script = new EurekaScriptGenerator(seed, overrides);
        List<ScriptedCall> made = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            made.add(script.call());
        }
        return made;
    }

    private ScriptedCall call() {
        String app = pick(APPS);
        String id = app.charAt(0) + "-" + random.nextInt(4);
        String path = "apps/" + app + "/" + id;
        int dice = random.nextInt(overrides ? 28 : 20);
        if (!overrides && (dice == 8 || dice == 9)) {
            return get("instance", path);
        }
        return switch (dice) {
            case 0, 1, 2, 3 -> register(app, id);
            case 4, 5 ->
                    put("renew", path + "?status=UP&lastDirtyTimestamp=" + nextDirtyTimestamp());
            case 6 -> put("renew-plain", path);
            case 7 -> delete("cancel", path);
            case 8 -> put("status", path + "/status?value=" + pick(STATUSES));
            case 9 -> delete("status-back", path + "/status?value=" + pick(STATUSES));
            case 10 -> put("metadata", path + "/metadata?colour=c" + random.nextInt(3) + "&x=1");
            case 11, 12 -> get("full", "apps/");
            case 13 -> get("delta", "apps/delta");
            case 14 -> get("application", "apps/" + app);
            case 15, 16 -> get("instance", path);
            case 17 -> get("instance-by-id", "instances/" + id);
            case 18 -> get("vip", random.nextBoolean() ? "vips/" + vip(app) : "svips/" + vip(app));
            case 19 -> invalidCall(app, id);
            default -> peerOrOperatorCall(app, id);
        };
    }

    /// Generates single and batched replication calls from peers, stale calls, and removals of an
    /// override that give no new status.
    private ScriptedCall peerOrOperatorCall(String app, String id) {
        String path = "apps/" + app + "/" + id;
        return switch (random.nextInt(8)) {
            case 0 -> put("status", path + "/status?value=" + pick(STATUSES));
            case 1 -> delete("status-back-silent", path + "/status");
            case 2 ->
                    put("renew", path + "?status=UP&lastDirtyTimestamp=" + recentDirtyTimestamp());
            case 3 ->
                    asReplication(
                            put(
                                    "renew",
                                    path
                                            + "?status=UP&lastDirtyTimestamp="
                                            + recentDirtyTimestamp()));
            case 4 ->
                    asReplication(
                            put(
                                    "renew",
                                    path
                                            + "?status=UP&lastDirtyTimestamp="
                                            + nextDirtyTimestamp()));
            case 5 -> asReplication(register(app, id));
            case 6 -> batch(app, id);
            default ->
                    new ScriptedCall(
                            "register-outdated",
                            "POST",
                            "apps/" + app,
                            body(app, id, recentDirtyTimestamp()),
                            JSON,
                            false);
        };
    }

    private ScriptedCall batch(String app, String id) {
        String item = "{\"appName\":\"%s\",\"id\":\"%s\",\"status\":\"%s\",\"action\":\"%s\"";
        String stamp = ",\"lastDirtyTimestamp\":";
        String heartbeat =
                item.formatted(app, id, "UP", "Heartbeat") + stamp + recentDirtyTimestamp() + "}";
        // Always use an older timestamp: the handling of a newer one is a documented deviation.
        String old = stamp + "1}";
        String update = item.formatted(app, id, pick(STATUSES), "StatusUpdate") + old;
        String back = item.formatted(app, id, pick(STATUSES), "DeleteStatusOverride") + old;
        String gone = item.formatted(app, "nobody", "UP", "Heartbeat") + old;
        // Heartbeats go last: a Spring Eureka server's 409 response to a heartbeat shows changes
        // made by later items of the batch.
        String end = random.nextBoolean() ? update : back;
        String json = "{\"replicationList\":[" + String.join(",", end, gone, heartbeat) + "]}";
        return new ScriptedCall("batch", "POST", "peerreplication/batch/", json, JSON, true);
    }

    private ScriptedCall register(String app, String id) {
        return new ScriptedCall(
                "register",
                "POST",
                "apps/" + app,
                body(app, id, nextDirtyTimestamp()),
                JSON,
                false);
    }

    private String body(String app, String id, String dirty) {
        String extra =
                "\"overriddenstatus\":\"UNKNOWN\",\"homePageUrl\":\"http://127.0.0.1:8080/\",";
        String status = pick(overrides ? STATUSES : OWN_STATUSES);
        return EurekaTestClient.instance(app, id, LEASE_SECONDS, extra)
                .replace("1700000000000", dirty)
                .replace("\"status\":\"UP\"", "\"status\":\"" + status + "\"");
    }

    private ScriptedCall invalidCall(String app, String id) {
        String body = EurekaTestClient.instance(app, id, LEASE_SECONDS, "");
        return switch (random.nextInt(7)) {
            case 0 ->
                    new ScriptedCall("register-elsewhere", "POST", "apps/OTHER", body, JSON, false);
            case 1 -> bad("register-no-host", app, body.replace("\"hostName\":\"127.0.0.1\",", ""));
            case 2 ->
                    bad("register-no-address", app, body.replace("\"ipAddr\":\"127.0.0.1\",", ""));
            case 3 -> bad("register-broken", app, body.substring(0, body.length() / 2));
            case 4 -> put("status-nonsense", "apps/" + app + "/" + id + "/status?value=PERHAPS");
            case 5 -> get("application-unknown", "apps/NOBODY");
            default -> put("renew-unknown", "apps/NOBODY/nobody?status=UP");
        };
    }

    private static ScriptedCall bad(String kind, String app, String body) {
        return new ScriptedCall(kind, "POST", "apps/" + app, body, JSON, false);
    }

    private static ScriptedCall put(String kind, String path) {
        return new ScriptedCall(kind, "PUT", path, "", JSON, false);
    }

    private static ScriptedCall delete(String kind, String path) {
        return new ScriptedCall(kind, "DELETE", path, "", JSON, false);
    }

    private static ScriptedCall asReplication(ScriptedCall call) {
        return new ScriptedCall(
                call.kind(), call.method(), call.path(), call.json(), call.accept(), true);
    }

    private static ScriptedCall get(String kind, String path) {
        return new ScriptedCall(kind, "GET", path, "", JSON, false);
    }

    private static String vip(String app) {
        return app.toLowerCase(java.util.Locale.ROOT);
    }

    /// Returns a newer timestamp each time, as a client does for each of its changes.
    private String nextDirtyTimestamp() {
        dirtyMs++;
        return Long.toString(dirtyMs);
    }

    /// Returns one of the last few timestamps. It may be older than, equal to or newer than that of
    /// the stored registration.
    private String recentDirtyTimestamp() {
        return Long.toString(dirtyMs - random.nextInt(8));
    }

    private String pick(List<String> list) {
        return list.get(random.nextInt(list.size()));
    }
}
