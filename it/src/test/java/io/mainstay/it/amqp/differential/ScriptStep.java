package io.mainstay.it.amqp.differential;

/// One client operation of a script.
///
/// @param text the description in reports and transcripts; equal texts mean equal steps
record ScriptStep(String text, Action action) {

    /// The operation. An exception from the client means that the broker rejected it.
    interface Action {
        /// @return the response that the client received
        String run(ScriptClient client) throws Exception;
    }

    @Override
    public String toString() {
        return text;
    }
}
