/// The `mainstay registry ...` commands, one class each. Start with
/// [io.mainstay.cli.registry.RegistryCli].
@NullMarked
package io.mainstay.cli.registry;

import org.jspecify.annotations.NullMarked;
