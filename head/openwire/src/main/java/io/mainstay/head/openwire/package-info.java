/// Serves ActiveMQ's JMS clients from the queues of the messaging domain. Start with
/// [OpenWireConnection].
@NullMarked
package io.mainstay.head.openwire;

import org.jspecify.annotations.NullMarked;
