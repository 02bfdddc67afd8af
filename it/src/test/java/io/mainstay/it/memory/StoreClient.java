package io.mainstay.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.StoreKind;
import io.mainstay.it.etcd.EtcdJsonClient;
import io.mainstay.it.nacos.NacosScriptClient;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Stores named values in one store, through its protocol.
interface StoreClient extends AutoCloseable {

    int TIMEOUT_MS = 60_000;

    /// Returns false if the write is rejected with the protocol's error for a full store.
    boolean put(String name, String value) throws Exception;

    boolean contains(String name, String value) throws Exception;

    void delete(String name) throws Exception;

    @Override
    default void close() throws IOException {}

    static StoreClient open(StoreKind kind, TestNode node) throws Exception {
        return switch (kind) {
            case KEYS -> new Keys(new Jedis(node.address(), node.redisPort(), TIMEOUT_MS));
            case ZNODES ->
                    new Znodes(
                            new ZooKeeper(
                                    node.address() + ":" + node.zooKeeperPort(), 40_000, _ -> {}));
            case DOCUMENTS -> new Documents(new NacosScriptClient(node.nacosAddress()));
            case INSTANCES -> new Instances(node.eurekaUrl());
            case MQTT ->
                    new RetainedMessages(
                            new MqttClient(
                                    "tcp://" + node.address() + ":" + node.port("mqtt"),
                                    MqttClient.generateClientId(),
                                    new MemoryPersistence()));
            case KV -> new EtcdKeys(EtcdJsonClient.of(node));
            case DOCUMENT_HISTORY,
                    KV_HISTORY,
                    LOCKS,
                    QUEUES,
                    TOPICS,
                    PRODUCERS,
                    ACCESS,
                    ROUTES,
                    TRANSACTIONS,
                    ENDED_TRANSACTIONS,
                    ROW_LOCKS ->
                    throw new IllegalArgumentException("No client for " + kind);
        };
    }

    record Keys(Jedis client) implements StoreClient {
        @Override
        public boolean put(String name, String value) {
            try {
                return client.set(name, value).equals("OK");
            } catch (JedisDataException e) {
                assertThat(e).hasMessageStartingWith("OOM");
                return false;
            }
        }

        @Override
        public boolean contains(String name, String value) {
            return value.equals(client.get(name));
        }

        @Override
        public void delete(String name) {
            assertThat(client.del(name)).isEqualTo(1);
        }

        @Override
        public void close() {
            client.close();
        }
    }

    record EtcdKeys(EtcdJsonClient client) implements StoreClient {
        @Override
        public boolean put(String name, String value) throws Exception {
            String error =
                    client.call("kv/put", "{'key':<%s>,'value':<%s>}", name, value)
                            .path("error")
                            .asString("");
            assertThat(error).isIn("", "etcdserver: mvcc: database space exceeded");
            return error.isEmpty();
        }

        @Override
        public boolean contains(String name, String value) throws Exception {
            return EtcdJsonClient.text(client.get(name).path("value")).equals(value);
        }

        @Override
        public void delete(String name) throws Exception {
            client.ok("kv/deleterange", "{'key':<%s>}", name);
        }
    }

    record Znodes(ZooKeeper client) implements StoreClient {
        @Override
        public boolean put(String name, String value) throws Exception {
            try {
                client.create(
                        "/" + name,
                        value.getBytes(StandardCharsets.UTF_8),
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT);
                return true;
            } catch (KeeperException.BadArgumentsException _) {
                return false;
            }
        }

        @Override
        public boolean contains(String name, String value) throws Exception {
            client.sync("/");
            return value.equals(
                    new String(client.getData("/" + name, false, null), StandardCharsets.UTF_8));
        }

        @Override
        public void delete(String name) throws Exception {
            client.delete("/" + name, -1);
        }

        @Override
        public void close() throws IOException {
            try {
                client.close();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }
    }

    record Documents(NacosScriptClient client) implements StoreClient {
        @Override
        public boolean put(String name, String value) {
            String reply =
                    client.send("POST /v1/cs/configs group=G&dataId=" + name + "&content=" + value)
                            .text();
            assertThat(reply).containsAnyOf("true", "memory.state-bytes");
            return reply.equals("true");
        }

        @Override
        public boolean contains(String name, String value) {
            return client.ok("GET /v1/cs/configs?group=G&dataId=" + name).text().equals(value);
        }

        @Override
        public void delete(String name) {
            client.ok("DELETE /v1/cs/configs?group=G&dataId=" + name);
        }
    }

    record Instances(String url) implements StoreClient {
        private String app(String name) {
            return "S" + Math.floorMod(name.hashCode(), 200);
        }

        @Override
        public boolean put(String name, String value) throws Exception {
            String body =
                    """
                    {"instance": {"instanceId": "%s", "app": "%s", "hostName": "127.0.0.1", "ipAddr": "127.0.0.1",
                    "status": "UP", "dataCenterInfo": {"name": "MyOwn"}, "leaseInfo": {"durationInSecs": 3600},
                    "metadata": {"value": "%s"}}}"""
                            .formatted(name, app(name), value);
            TestHttp.Response response =
                    TestHttp.call("POST", url + "apps/" + app(name), body, "*/*");
            if (response.status() != 204) {
                assertThat(response.body()).contains("memory.state-bytes");
            }
            return response.status() == 204;
        }

        @Override
        public boolean contains(String name, String value) throws Exception {
            return TestHttp.get(url + "apps/" + app(name) + "/" + name).body().contains(value);
        }

        @Override
        public void delete(String name) throws Exception {
            assertThat(TestHttp.call("DELETE", url + "apps/" + app(name) + "/" + name, "").status())
                    .isEqualTo(200);
        }
    }

    /// MQTT 3 has no error for a publish, so a rejection closes the connection.
    record RetainedMessages(MqttClient client) implements StoreClient {
        private MqttClient connected() throws MqttException {
            if (!client.isConnected()) {
                client.connect();
            }
            return client;
        }

        @Override
        public boolean put(String name, String value) throws Exception {
            MqttClient open = connected();
            try {
                open.publish(name, value.getBytes(StandardCharsets.UTF_8), 1, true);
                return true;
            } catch (MqttException e) {
                assertThat(e.getReasonCode()).isEqualTo(MqttException.REASON_CODE_CONNECTION_LOST);
                return false;
            }
        }

        @Override
        public boolean contains(String name, String value) throws Exception {
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            connected()
                    .subscribe(
                            name,
                            0,
                            (_, message) ->
                                    received.add(
                                            new String(
                                                    message.getPayload(), StandardCharsets.UTF_8)));
            boolean isFound = value.equals(received.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            client.unsubscribe(name);
            return isFound;
        }

        @Override
        public void delete(String name) throws Exception {
            connected().publish(name, new byte[0], 1, true);
        }

        @Override
        public void close() throws IOException {
            try {
                if (client.isConnected()) {
                    client.disconnect();
                }
                client.close();
            } catch (MqttException e) {
                throw new IOException(e);
            }
        }
    }
}
