package io.mainstay.head.http.coordination;

import java.util.List;

/// The supported ZooKeeper AdminServer commands.
record ServerCommandsJson(List<String> commands) {}
