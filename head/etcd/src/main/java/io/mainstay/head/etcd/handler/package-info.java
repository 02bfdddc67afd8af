/// Translates etcd's requests for the key-value domain. [io.mainstay.head.etcd.handler.EtcdMethods]
/// lists them all. Handlers run on their call's event loop.
@NullMarked
package io.mainstay.head.etcd.handler;

import org.jspecify.annotations.NullMarked;
