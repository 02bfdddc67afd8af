package io.mainstay.keyspace.api;

/// A command that a script has run, for `MONITOR`.
///
/// @param script the number of scripting commands before it in its transaction
public record ScriptCall(int script, int database, byte[][] arguments) {}
