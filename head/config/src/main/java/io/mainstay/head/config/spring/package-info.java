/// Spring Cloud Config Server's HTTP API. A label is a group of documents. Start at
/// `SpringConfigCalls`.
@NullMarked
package io.mainstay.head.config.spring;

import org.jspecify.annotations.NullMarked;
