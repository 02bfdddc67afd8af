/// Distributed locks and leader election through Spring Integration's own types, backed by a node.
/// Start with [io.mainstay.example.locks.ReportsApplication].
package io.mainstay.example.locks;
