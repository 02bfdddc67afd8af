package io.mainstay.it.leak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.nacos.NacosScriptClient;

import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.params.SetParams;

import java.util.Map;

/// The lifecycles of instances, documents and keys.
final class KeyLifecycles {

    private KeyLifecycles() {}

    static void instance(Tenant tenant, String name) throws Exception {
        String app = " /eureka/apps/" + name;
        tenant.http(
                "eureka",
                "POST" + app,
                "{'instance':{'instanceId':'%s','app':'%1$s','hostName':'h','ipAddr':'127.0.0.1','status':'UP','dataCenterInfo':{'name':'MyOwn'}}}"
                        .formatted(name));
        tenant.http("eureka", "PUT" + app + "/" + name, "");
        tenant.http("eureka", "PUT" + app + "/" + name + "/status?value=OUT_OF_SERVICE", "");
        tenant.http("eureka", "GET" + app, "");
        tenant.http("eureka", "GET /eureka/apps", "");
        tenant.http("eureka", "DELETE" + app + "/" + name, "");

        tenant.http(
                "consul",
                "PUT /v1/agent/service/register",
                "{'Name':'%s','Address':'127.0.0.1','Port':1,'Check':{'TTL':'1h'}}"
                        .formatted(name));
        tenant.http("consul", "GET /v1/health/service/" + name, "");
        tenant.http("consul", "PUT /v1/agent/service/deregister/" + name, "");

        String nacos =
                "/v1/ns/instance?ip=127.0.0.1&port=1&serviceName="
                        + name
                        + nacosLogin(tenant, "namespaceId");
        nacos(tenant).ok("POST " + nacos);
        nacos(tenant).ok("GET " + nacos.replace("?", "/list?"));
        nacos(tenant).ok("DELETE " + nacos);
    }

    private static NacosScriptClient nacos(Tenant tenant) {
        return new NacosScriptClient(tenant.address("nacos"));
    }

    private static String nacosLogin(Tenant tenant, String namespaceParameter) {
        String token =
                nacos(tenant)
                        .ok(
                                "POST /v1/auth/login username="
                                        + tenant.user()
                                        + "&password="
                                        + Tenant.PASSWORD)
                        .json()
                        .path("accessToken")
                        .asString();
        return "&accessToken="
                + token
                + (tenant.vhost().equals("/")
                        ? ""
                        : "&" + namespaceParameter + "=" + tenant.namespace());
    }

    static void document(Tenant tenant, String name) throws Exception {
        String document = "documents/G/" + name + ".properties";
        tenant.inNamespace("PUT " + document, "{'content':'a=1'}");
        tenant.inNamespace(
                "PUT " + document, "{'content':'a=2','gray':'beta','addresses':['127.0.0.2']}");
        nacos(tenant)
                .ok(
                        "GET /v1/cs/configs?group=G&dataId="
                                + name
                                + ".properties"
                                + nacosLogin(tenant, "tenant"));
        tenant.http("spring-config", "GET /" + name + "/default", "");
        tenant.inNamespace("DELETE " + document + "/gray/beta", "");
        tenant.inNamespace("DELETE " + document, "");
    }

    static void znode(Tenant tenant, String name) throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        try (ZooKeeper client =
                new ZooKeeper(tenant.address("zookeeper"), 40_000, _ -> {}, config)) {
            client.addAuthInfo("digest", (tenant.user() + ":" + Tenant.PASSWORD).getBytes(UTF_8));
            String path = "/" + name;
            client.create(path, new byte[100], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            client.create(
                    path + "-lock",
                    null,
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    CreateMode.EPHEMERAL_SEQUENTIAL);
            client.addWatch(path, AddWatchMode.PERSISTENT_RECURSIVE);
            client.exists(path + "-absent", true);
            client.delete(path, -1);
        }
    }

    /// One at a time, because a compaction must be above the last one.
    static synchronized void kvKey(Tenant tenant, String name) throws Exception {
        String lease =
                tenant.json("etcd", "POST /v3/lease/grant", "{'TTL':3600}").path("ID").asString();
        String revision =
                tenant.json(
                                "etcd",
                                "POST /v3/kv/put",
                                "{'key':'%s','lease':'%s'}".formatted(Tenant.base64(name), lease))
                        .path("header")
                        .path("revision")
                        .asString();
        tenant.http("etcd", "POST /v3/lease/revoke", "{'ID':'%s'}".formatted(lease));
        tenant.http(
                "etcd",
                "POST /v3/kv/compaction",
                "{'revision':%d}".formatted(Long.parseLong(revision) + 1));

        String session =
                tenant.json("consul", "PUT /v1/session/create", "{'LockDelay':'1ms'}")
                        .path("ID")
                        .asString();
        tenant.http("consul", "PUT /v1/kv/" + name + "?acquire=" + session, "v");
        tenant.http("consul", "PUT /v1/session/destroy/" + session, "");
        tenant.http("consul", "DELETE /v1/kv/" + name, "");
    }

    static void redisKey(Tenant tenant, String name) {
        try (Jedis redis = new Jedis("127.0.0.1", tenant.node().redisPort(), 30_000)) {
            redis.auth(tenant.user(), Tenant.PASSWORD);
            redis.clientSetname(name);
            redis.watch(name);
            redis.set(name, "v", SetParams.setParams().ex(3_600));
            redis.hset(name + ":hash", "field", "v");
            redis.xadd(name + ":stream", StreamEntryID.NEW_ENTRY, Map.of("field", "v"));
            redis.xgroupCreate(name + ":stream", name, new StreamEntryID(), false);
            redis.blpop(0.01, name + ":list");
            redis.publish(name, "m");
            redis.del(name, name + ":hash", name + ":stream");
        }
    }
}
