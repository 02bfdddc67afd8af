/// Apache Dubbo's ZooKeeper registry, running against a node. Start with
/// [io.mainstay.example.dubbo.Providers].
package io.mainstay.example.dubbo;
