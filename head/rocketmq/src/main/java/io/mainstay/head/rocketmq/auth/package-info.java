/// Authenticates requests that are signed with access keys. Start with [AccessKeyLogin].
@NullMarked
package io.mainstay.head.rocketmq.auth;

import org.jspecify.annotations.NullMarked;
