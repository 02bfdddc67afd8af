/// The commands `mainstay registry ...`, one class each; start with
/// [io.mainstay.cli.registry.RegistryCli].
@NullMarked
package io.mainstay.cli.registry;

import org.jspecify.annotations.NullMarked;
