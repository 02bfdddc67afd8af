package io.mainstay.head.http.topics;

/// A topic, with the size of its replicas on this node.
record TopicJson(String name, int partitions, long records, long bytes) {}
