/// Tests distributed transactions with stock clients and real databases, while nodes and services
/// are killed. Start with [TransfersTest].
@NullMarked
package io.mainstay.it.transactions;

import org.jspecify.annotations.NullMarked;
