package io.mainstay.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.etcd.EtcdJsonClient;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Stores many values with one request. Each method returns false if the store is full.
final class BulkWriter {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private BulkWriter() {}

    /// @param isNew whether none of the names exists
    static boolean put(StoreClient store, String httpUrl, Map<String, String> values, boolean isNew)
            throws Exception {
        return switch (store) {
            case StoreClient.Keys(Jedis client) -> putKeys(client, values);
            case StoreClient.Znodes(ZooKeeper client) -> putZnodes(client, values, isNew);
            case StoreClient.EtcdKeys(EtcdJsonClient client) -> putEtcdKeys(client, values);
            case StoreClient.Documents _ -> importDocuments(httpUrl, values);
            default -> throw new IllegalArgumentException("No bulk write for " + store);
        };
    }

    private static boolean putKeys(Jedis client, Map<String, String> values) {
        try {
            client.mset(
                    values.entrySet().stream()
                            .flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()))
                            .toArray(String[]::new));
            return true;
        } catch (JedisDataException e) {
            assertThat(e).hasMessageStartingWith("OOM");
            return false;
        }
    }

    private static boolean putZnodes(ZooKeeper client, Map<String, String> values, boolean isNew)
            throws Exception {
        List<Op> operations = new ArrayList<>();
        values.forEach(
                (name, value) ->
                        operations.add(
                                isNew
                                        ? Op.create(
                                                "/" + name,
                                                value.getBytes(UTF_8),
                                                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                                                CreateMode.PERSISTENT)
                                        : Op.setData("/" + name, value.getBytes(UTF_8), -1)));
        try {
            client.multi(operations);
            return true;
        } catch (KeeperException.BadArgumentsException _) {
            return false;
        }
    }

    private static boolean putEtcdKeys(EtcdJsonClient client, Map<String, String> values)
            throws Exception {
        String puts =
                values.entrySet().stream()
                        .map(
                                entry ->
                                        "{'requestPut':{'key':<%s>,'value':<%s>}}"
                                                .formatted(entry.getKey(), entry.getValue()))
                        .collect(Collectors.joining(","));
        String error = client.call("kv/txn", "{'success':[%s]}", puts).path("error").asString("");
        assertThat(error).isIn("", "etcdserver: mvcc: database space exceeded");
        return error.isEmpty();
    }

    private static boolean importDocuments(String httpUrl, Map<String, String> values)
            throws Exception {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            for (var entry : values.entrySet()) {
                zip.putNextEntry(new ZipEntry("G/" + entry.getKey()));
                zip.write(entry.getValue().getBytes(UTF_8));
            }
        }
        HttpResponse<String> response =
                HTTP.send(
                        HttpRequest.newBuilder(
                                        URI.create(
                                                httpUrl
                                                        + "/api/v1/document-archive?onConflict=overwrite"))
                                .header("Content-Type", "application/zip")
                                .POST(HttpRequest.BodyPublishers.ofByteArray(archive.toByteArray()))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            assertThat(response.body()).contains("memory.state-bytes");
        }
        return response.statusCode() == 200;
    }
}
