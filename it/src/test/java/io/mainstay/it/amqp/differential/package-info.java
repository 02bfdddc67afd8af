/// Differential tests: sends the same random calls to a node and to another AMQP broker, and
/// compares what a client sees after each step.
///
/// Start with [ScriptMaker], which generates [ScriptStep]s from a seed. A [ScriptClient] runs them
/// and reports each result as a [StepOutcome]. `docs/reference/protocols/amqp.md` lists the
/// allowed differences.
@NullMarked
package io.mainstay.it.amqp.differential;

import org.jspecify.annotations.NullMarked;
