/// Registry tests. [RegistryTestData] provides their shared fixtures.
@NullMarked
package io.mainstay.registry;

import org.jspecify.annotations.NullMarked;
