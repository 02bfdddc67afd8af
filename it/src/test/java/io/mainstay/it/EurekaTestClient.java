package io.mainstay.it;

import io.mainstay.testkit.TestHttp;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A minimal Eureka HTTP client for tests.
///
/// @param url the base URL, with a trailing slash
public record EurekaTestClient(String url) {
    private static final Pattern ID = Pattern.compile("\"instanceId\"\\s*:\\s*\"([^\"]+)\"");
    private static final Pattern APP =
            Pattern.compile(ID.pattern() + "[^{]*?\"app\"\\s*:\\s*\"([^\"]+)\"");

    /// Returns the registration body that a client sends.
    ///
    /// @param extra additional instance fields, each followed by a comma; may be empty
    static String instance(String app, String id, int leaseSeconds, String extra) {
        return """
        {"instance":{"instanceId":"%s","hostName":"127.0.0.1","app":"%s","ipAddr":"127.0.0.1",%s
         "status":"UP","port":{"$":8080,"@enabled":"true"},"securePort":{"$":443,"@enabled":"false"},
         "countryId":1,"vipAddress":"%s","secureVipAddress":"%s","lastDirtyTimestamp":"1700000000000",
         "dataCenterInfo":{"@class":"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo","name":"MyOwn"},
         "leaseInfo":{"renewalIntervalInSecs":1,"durationInSecs":%d},"metadata":{"zone":"a"}}}
        """
                .formatted(
                        id,
                        app,
                        extra,
                        app.toLowerCase(Locale.ROOT),
                        app.toLowerCase(Locale.ROOT),
                        leaseSeconds);
    }

    /// Registers an instance and returns the HTTP status, which is 204 on success.
    public int register(String app, String id, int leaseSeconds)
            throws IOException, InterruptedException {
        return TestHttp.call("POST", url + "apps/" + app, instance(app, id, leaseSeconds, ""))
                .status();
    }

    /// Registers an instance that listens on the given port.
    int register(String app, String id, int leaseSeconds, int port)
            throws IOException, InterruptedException {
        String body = instance(app, id, leaseSeconds, "").replace("\"$\":8080", "\"$\":" + port);
        return TestHttp.call("POST", url + "apps/" + app, body).status();
    }

    int renew(String app, String id) throws IOException, InterruptedException {
        return TestHttp.call("PUT", url + "apps/" + app + "/" + id + "?status=UP", "").status();
    }

    int cancel(String app, String id) throws IOException, InterruptedException {
        return TestHttp.call("DELETE", url + "apps/" + app + "/" + id, "").status();
    }

    /// Cancels all instances, whatever their names.
    void cancelAll() throws IOException, InterruptedException {
        Matcher matcher = APP.matcher(TestHttp.get(url + "apps/").body());
        while (matcher.find()) {
            cancel(encodePathSegment(matcher.group(2)), encodePathSegment(matcher.group(1)));
        }
    }

    private static String encodePathSegment(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    int status(String app, String id) throws IOException, InterruptedException {
        return TestHttp.get(url + "apps/" + app + "/" + id).status();
    }

    /// Returns the ids of all instances in a full fetch.
    Set<String> ids() throws IOException, InterruptedException {
        TestHttp.Response response = TestHttp.get(url + "apps/");
        if (response.status() != 200) {
            throw new IOException("HTTP status " + response.status() + " for a full fetch");
        }
        Set<String> ids = new TreeSet<>();
        Matcher matcher = ID.matcher(response.body());
        while (matcher.find()) {
            ids.add(matcher.group(1));
        }
        return ids;
    }
}
