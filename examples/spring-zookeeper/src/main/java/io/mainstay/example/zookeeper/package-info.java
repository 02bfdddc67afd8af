/// A Spring Cloud ZooKeeper application in which only the server address is specific to Mainstay.
/// Start with [io.mainstay.example.zookeeper.GreetingsApplication].
package io.mainstay.example.zookeeper;
