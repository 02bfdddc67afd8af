/// The raft log commands that change the routes, and their encoding. Start with [GatewayCommand].
@NullMarked
package io.mainstay.gateway.command;

import org.jspecify.annotations.NullMarked;
