package io.mainstay.it.amqp.differential;

import java.util.ArrayList;
import java.util.List;

/// The recorded outcomes of a script on another broker. The text format is `script SEED`, then `>
/// step`, `= result` and `| seen` lines for each step.
///
/// @param seed the script's seed
/// @param steps the step descriptions at the time of recording
record ScriptTranscript(long seed, List<String> steps, List<StepOutcome> outcomes) {

    static final List<String> HEADER =
            List.of(
                    "# RabbitMQ's responses to scripts from ScriptMaker: > the client's action, = the response, | what the client then observes (per queue,",
                    "# ready messages + consumers). Written by RabbitMqDifferentialTest with -Dmainstay.write-transcript=FILE.");

    private static final String SCRIPT = "script ";

    static List<String> lines(AmqpScript script, List<StepOutcome> responses) {
        List<String> lines = new ArrayList<>();
        lines.add(SCRIPT + script.seed());
        for (int i = 0; i < responses.size(); i++) {
            lines.add("> " + script.steps().get(i));
            lines.addAll(responses.get(i).lines());
        }
        return lines;
    }

    static List<ScriptTranscript> read(List<String> lines) {
        List<ScriptTranscript> read = new ArrayList<>();
        List<String> seen = new ArrayList<>();
        String result = "";
        for (String line : lines) {
            boolean step = line.startsWith("> ");
            if ((step || line.startsWith(SCRIPT)) && !result.isEmpty()) {
                read.getLast().outcomes.add(new StepOutcome(result, seen));
                result = "";
                seen.clear();
            }
            if (line.startsWith(SCRIPT)) {
                long seed = Long.parseLong(line.substring(SCRIPT.length()));
                read.add(new ScriptTranscript(seed, new ArrayList<>(), new ArrayList<>()));
            } else if (step) {
                read.getLast().steps.add(line.substring(2));
            } else if (line.startsWith("= ")) {
                result = line.substring(2);
            } else if (line.startsWith("| ")) {
                seen.add(line.substring(2));
            }
        }
        read.getLast().outcomes.add(new StepOutcome(result, seen));
        return read;
    }
}
