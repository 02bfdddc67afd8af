/// Implements RabbitMQ's HTTP management API and Prometheus metrics, as used by `rabbitmqadmin`,
/// Hop, Terraform and dashboards. Start with [RabbitHead]. The routes are in the `...Calls`
/// classes, and RabbitMQ's JSON formats are in [RabbitJsonViews].
@NullMarked
package io.mainstay.head.rabbitmq;

import org.jspecify.annotations.NullMarked;
