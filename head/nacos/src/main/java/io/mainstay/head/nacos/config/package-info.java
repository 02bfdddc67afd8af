/// Maps Nacos's configuration and namespace requests to documents. Start at [NacosConfigRoutes].
///
/// A node reports a document as missing only from a view that a majority has confirmed, because a client then
/// deletes its local snapshot.
@NullMarked
package io.mainstay.head.nacos.config;

import org.jspecify.annotations.NullMarked;
