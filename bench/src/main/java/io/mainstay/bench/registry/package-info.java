/// `./mainstay bench registry`: compares a Mainstay node with real Spring Eureka servers and with a
/// minimal server that gives a lower bound (the floor). Start with [RegistryBench].
@NullMarked
package io.mainstay.bench.registry;

import org.jspecify.annotations.NullMarked;
