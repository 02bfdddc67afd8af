/// Routes and authenticates requests, and holds blocking queries. Start at [io.mainstay.head.consul.http.ConsulRouter].
@NullMarked
package io.mainstay.head.consul.http;

import org.jspecify.annotations.NullMarked;
