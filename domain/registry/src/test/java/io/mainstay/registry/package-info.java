/// Tests of the registry share [RegistryTestData].
@NullMarked
package io.mainstay.registry;

import org.jspecify.annotations.NullMarked;
