/// Exchanges instances with a running Nacos during a migration. Start with [NacosBridge].
@NullMarked
package io.mainstay.head.nacos.bridge;

import org.jspecify.annotations.NullMarked;
