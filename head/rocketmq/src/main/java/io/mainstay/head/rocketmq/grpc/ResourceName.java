package io.mainstay.head.rocketmq.grpc;

import io.mainstay.rocketmq.api.RocketMqNames;

/// The name of a topic or group, `Resource {1 namespace, 2 name}`.
///
/// @param prefix the client's namespace, which is unrelated to Mainstay's namespaces
record ResourceName(String prefix, String name) {
    static ResourceName read(ProtoReader resource) {
        return new ResourceName(resource.string(1), resource.string(2));
    }

    /// Returns the name that a remoting client with the same namespace uses.
    String full() {
        if (prefix.isEmpty()) {
            return name;
        }
        String group = RocketMqNames.groupOf(name);
        int start = group == null ? 0 : name.length() - group.length();
        return name.substring(0, start) + prefix + "%" + name.substring(start);
    }

    ProtoWriter write() {
        return new ProtoWriter().string(1, prefix).string(2, name);
    }
}
