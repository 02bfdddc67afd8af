package io.mainstay.rocketmq.admin;

import java.util.List;

/// Imports the topics and groups of a RocketMQ cluster. The head that knows their format provides it.
public interface MetadataImporter {

    /// @param rejected the reason for each topic or group that was not imported
    record Result(int topics, int groups, List<String> rejected) {}

    Result importFrom(AdminSession admin, byte[] file);
}
