/// Inspects and manages the broker, for `mqadmin` and the admin API. The classes that take an
/// [AdminSession] block, and run within [BrokerAdmin#run].
@NullMarked
package io.mainstay.rocketmq.admin;

import org.jspecify.annotations.NullMarked;
