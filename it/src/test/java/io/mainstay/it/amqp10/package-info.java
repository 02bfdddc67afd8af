/// AMQP 1.0 with stock clients and with single frames, against a node and against RabbitMQ 4.
@NullMarked
package io.mainstay.it.amqp10;

import org.jspecify.annotations.NullMarked;
