/// The wire format of ZooKeeper's client protocol: jute records in length-prefixed frames. Start
/// with [JuteReader].
@NullMarked
package io.mainstay.head.zookeeper.wire;

import org.jspecify.annotations.NullMarked;
