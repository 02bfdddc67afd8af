/// Calls the shop's services by name through Spring Cloud Gateway (`lb://`) and Feign. Also calls
/// one service with each of Spring's HTTP clients, under the policy of the node's gateway route.
///
/// Start with [Gateway].
@NullMarked
package io.mainstay.example.gateway;

import org.jspecify.annotations.NullMarked;
