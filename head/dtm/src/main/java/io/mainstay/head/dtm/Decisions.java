package io.mainstay.head.dtm;

import io.mainstay.transactions.api.Branch;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.Status;
import io.mainstay.transactions.api.Transactions;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What clients ask of transactions in each of dtm's protocols; the question is always the JSON of its HTTP API.
final class Decisions {

    /// Who waits for the end is answered after so long in any case.
    private static final Duration MOST_WAITED = Duration.ofSeconds(35);

    /// What is asked.
    interface Call {
        void run(Caller caller, byte[] json) throws BadTransException;
    }

    private final Transactions transactions;
    private final QueueRights rights;
    private final Workflows workflows;

    Decisions(Transactions transactions, QueueRights rights) {
        this.transactions = transactions;
        this.rights = rights;
        this.workflows = new Workflows(transactions);
    }

    /// By the names that they have in all protocols.
    Map<String, Call> calls() {
        return Map.of(
                "newGid", (caller, _) -> newGid(caller),
                "prepare", this::prepare,
                "submit", this::submit,
                "abort", this::abort,
                "registerBranch", this::register,
                "prepareWorkflow", this::prepareWorkflow);
    }

    void newGid(Caller caller) {
        caller.answer(Map.of("gid", transactions.newGid(), Caller.RESULT, "SUCCESS"));
    }

    private TransJson read(Caller caller, byte[] json) throws BadTransException {
        return read(caller, JsonFields.parse("the body", json));
    }

    private TransJson read(Caller caller, JsonFields fields) throws BadTransException {
        TransJson sent =
                TransJson.read(
                        fields,
                        transactions.usualTerms(),
                        caller.principal().name(),
                        caller.protocol());
        rights.check(caller.principal(), sent.draft().check(), sent.draft().branches());
        return sent;
    }

    void prepare(Caller caller, byte[] json) throws BadTransException {
        TransJson sent = read(caller, json);
        Mode mode = sent.draft().mode();
        if (mode == Mode.SAGA) {
            throw new BadTransException("a saga is not prepared, only submitted");
        }
        if (mode == Mode.MESSAGE && sent.draft().check().isEmpty()) {
            throw new BadTransException(
                    "query_prepared is missing: where to ask whether the message is to be sent, if nobody says so");
        }
        if (mode == Mode.WORKFLOW) {
            workflows.prepare(caller, sent.draft());
            return;
        }
        transactions.prepare(
                sent.draft(),
                caller.onLoop(outcome -> caller.outcome(outcome, _ -> caller.succeed())));
    }

    void prepareWorkflow(Caller caller, byte[] json) throws BadTransException {
        TransJson sent = read(caller, json);
        if (sent.draft().mode() != Mode.WORKFLOW) {
            throw new BadTransException("trans_type is no workflow");
        }
        workflows.prepare(caller, sent.draft());
    }

    void submit(Caller caller, byte[] json) throws BadTransException {
        JsonFields fields = JsonFields.parse("the body", json);
        if (DtmNames.mode(fields.text("trans_type")) == Mode.WORKFLOW) {
            workflows.end(caller, fields);
            return;
        }
        TransJson sent = read(caller, fields);
        transactions.submit(
                sent.draft(),
                sent.options(),
                caller.onLoop(outcome -> caller.outcome(outcome, _ -> submitted(caller, sent))));
    }

    private void submitted(Caller caller, TransJson sent) {
        if (sent.waits()) {
            transactions.await(
                    sent.draft().gid(), MOST_WAITED, caller.onLoop(now -> tellEnd(caller, now)));
        } else {
            caller.succeed();
        }
    }

    private static void tellEnd(Caller caller, Optional<GlobalTransaction> now) {
        if (now.isEmpty() || now.get().status() == Status.SUCCEEDED) {
            caller.succeed();
        } else if (now.get().status() == Status.FAILED) {
            caller.fail(now.get().reason());
        } else {
            caller.ongoing("it goes on: " + now.get().problem());
        }
    }

    void abort(Caller caller, byte[] json) throws BadTransException {
        JsonFields fields = JsonFields.parse("the body", json);
        String gid = fields.text("gid");
        boolean waits = fields.flag("wait_result");
        transactions.abort(
                gid,
                fields.text("rollback_reason"),
                caller.onLoop(
                        outcome ->
                                caller.outcome(
                                        outcome,
                                        _ -> {
                                            if (waits) {
                                                awaitUndone(caller, gid);
                                            } else {
                                                caller.succeed();
                                            }
                                        })));
    }

    private void awaitUndone(Caller caller, String gid) {
        transactions.await(
                gid,
                MOST_WAITED,
                caller.onLoop(
                        now -> {
                            if (now.isEmpty() || now.get().hasEnded()) {
                                caller.succeed();
                            } else {
                                caller.ongoing("it goes on: " + now.get().problem());
                            }
                        }));
    }

    void register(Caller caller, byte[] json) throws BadTransException {
        JsonFields fields = JsonFields.parse("the body", json);
        String type = fields.text("trans_type");
        Mode mode = DtmNames.mode(type);
        if (mode == null || !mode.isRegistered()) {
            throw new BadTransException(
                    "trans_type is '%s'; branches of tcc, xa and workflow are registered"
                            .formatted(type));
        }
        Branch branch =
                mode == Mode.WORKFLOW
                        ? Workflows.step(fields)
                        : TransJson.branch(fields, mode, caller.protocol());
        rights.check(caller.principal(), "", List.of(branch));
        transactions.register(
                fields.text("gid"),
                branch,
                caller.onLoop(outcome -> caller.outcome(outcome, _ -> caller.succeed())));
    }
}
