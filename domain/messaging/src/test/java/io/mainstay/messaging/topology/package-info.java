/// Tests of the topology share [TopologyFixture].
@NullMarked
package io.mainstay.messaging.topology;

import org.jspecify.annotations.NullMarked;
