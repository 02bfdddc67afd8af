/// Handles the remoting requests of producers and consumers. [ClientRoutes] lists them.
@NullMarked
package io.mainstay.head.rocketmq.client;

import org.jspecify.annotations.NullMarked;
