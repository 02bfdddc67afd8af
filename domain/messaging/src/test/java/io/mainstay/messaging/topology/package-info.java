/// Tests of the topology. They share [TopologyFixture].
@NullMarked
package io.mainstay.messaging.topology;

import org.jspecify.annotations.NullMarked;
