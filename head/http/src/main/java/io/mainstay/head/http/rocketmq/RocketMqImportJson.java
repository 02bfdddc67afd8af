package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.admin.MetadataImporter;

import java.util.List;

/// The result of importing RocketMQ's metadata.
///
/// @param rejected each topic or group that was not imported, with the reason
record RocketMqImportJson(int topics, int groups, List<String> rejected) {

    static RocketMqImportJson of(MetadataImporter.Result result) {
        return new RocketMqImportJson(result.topics(), result.groups(), result.rejected());
    }
}
