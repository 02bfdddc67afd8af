import { useEffect, useState } from "preact/hooks";
import { api, type ClusterNode, type Copies, type Invitation, type Plan, type Rebalance as Shares, type Replacement } from "./api";
import { Dialog, sentence } from "./dialog";
import { plain, Text } from "./text";

interface Props {
  node: ClusterNode;
  /** Whether this node serves the console. */
  here: boolean;
  tell: (what: string) => void;
}

/** An admin's actions on a cluster node. */
export function NodeActions({ node, here, tell }: Props) {
  const [asked, setAsked] = useState<"" | "replace" | "remove">("");
  const called = plain(node.name);
  const run = async (what: Promise<unknown>, done: string) => {
    try {
      await what;
      tell(done);
    } catch (failure) {
      tell(sentence(failure));
    }
  };
  if (node.leaving) {
    return (
      <button
        type="button"
        aria-label={`Cancel replacement of ${called}`}
        onClick={() => run(api.keepNode(node.node), `The replacement of ${called} was cancelled.`)}
      >
        Cancel replacement
      </button>
    );
  }
  return (
    <div class="buttons">
      <button
        type="button"
        aria-label={node.drained ? `Undrain ${called}` : `Drain ${called}`}
        title={node.drained ? "" : "Transfers its leaderships to other nodes, so that it can be stopped without a failover. Lasts until it restarts."}
        onClick={() =>
          run(
            api.drainNode(node.node, !node.drained),
            node.drained ? `${called} will lead raft groups again within seconds.` : `Transferring the leaderships of ${called} to other nodes.`,
          )
        }
      >
        {node.drained ? "Undrain" : "Drain"}
      </button>
      <button type="button" aria-label={`Replace ${called}`} onClick={() => setAsked("replace")}>
        Replace…
      </button>
      <button type="button" aria-label={`Remove ${called}`} onClick={() => setAsked("remove")}>
        Remove…
      </button>
      {asked === "replace" && <Replace node={node} here={here} tell={tell} close={() => setAsked("")} />}
      {asked === "remove" && <Remove node={node} here={here} tell={tell} close={() => setAsked("")} />}
    </div>
  );
}

/**
 * Shows the plan for replacing a node and, once confirmed, the join command for the new machine.
 */
function Replace({ node, here, tell, close }: Props & { close: () => void }) {
  const { plan, objection } = usePlan<Replacement>(() => api.replacement(node.node));
  return (
    <Dialog
      title={`Replace node ${plain(node.name)}`}
      action="Replace"
      danger
      disabled={plan === null || objection !== ""}
      close={close}
      run={async (fields) => {
        const invitation = plan!.needsMachine ? await api.invite() : null;
        await api.replaceNode(node.node, fields.get("lose") !== null);
        tell(invitation === null ? `Another node is replacing ${plain(node.name)}.` : line(invitation));
      }}
    >
      <Steps plan={plan} objection={objection} here={here} />
    </Dialog>
  );
}

/** Shows the plan for removing a node, and removes it once confirmed. */
function Remove({ node, here, tell, close }: Props & { close: () => void }) {
  const { plan, objection } = usePlan(() => api.removal(node.node));
  return (
    <Dialog
      title={`Remove ${plain(node.name)} from the cluster`}
      action="Remove"
      danger
      disabled={plan === null || objection !== ""}
      close={close}
      run={async (fields) => {
        await api.removeNode(node.node, fields.get("lose") !== null);
        tell(`${plain(node.name)} was removed from the cluster.`);
      }}
    >
      <Steps plan={plan} objection={objection} here={here} />
    </Dialog>
  );
}

function usePlan<P extends Plan>(ask: () => Promise<P>) {
  const [plan, setPlan] = useState<P | null>(null);
  const [problem, setProblem] = useState("");
  useEffect(() => {
    ask().then(setPlan, (failure) => setProblem(sentence(failure)));
  }, []);
  return { plan, objection: problem || plan?.objection || "" };
}

function Steps({ plan, objection, here }: { plan: Plan | null; objection: string; here: boolean }) {
  if (objection !== "") {
    return (
      <p class="bad">
        <Text value={objection} max={1_000} />
      </p>
    );
  }
  if (plan === null) {
    return <p class="faint">Querying the nodes…</p>;
  }
  return (
    <>
      <ol>
        {plan.steps.map((step) => (
          <li key={step}>
            <Text value={step} max={1_000} />
          </li>
        ))}
      </ol>
      {here && <p>This node serves the console that you are using. Continue on another node's console.</p>}
      {plan.losesData && (
        <label class="check">
          <input type="checkbox" name="lose" required /> I accept that data stored only on this node may be lost.
        </label>
      )}
    </>
  );
}

const WATCHED_S = 3;

/** The actions that rebalance leaders and move replicas. Each shows its plan first. */
export function Rebalance({ tell }: Pick<Props, "tell">) {
  const [asked, setAsked] = useState(false);
  const [moving, setMoving] = useState(false);
  return (
    <div class="buttons">
      <button
        type="button"
        title="Transfers raft group leaderships to even out the load across the nodes."
        onClick={() => setAsked(true)}
      >
        Rebalance…
      </button>
      <button
        type="button"
        title="Moves a node's replicas of queues, topics and transactions to a node with more capacity."
        onClick={() => setMoving(true)}
      >
        Move replicas…
      </button>
      {asked && <Balance tell={tell} close={() => setAsked(false)} />}
      {moving && <MoveCopies tell={tell} close={() => setMoving(false)} />}
    </div>
  );
}

/** Cancels a replica move that is in progress. */
export function KeepCopies({ node, tell }: Pick<Props, "tell"> & { node: number }) {
  const keep = () =>
    api.keepCopies(node).then(
      () => tell("The replica move was cancelled."),
      (failure) => tell(sentence(failure)),
    );
  return (
    <button type="button" onClick={keep}>
      Cancel move
    </button>
  );
}

/** Moves the replicas of one node. The next move is offered when this one has completed. */
function MoveCopies({ tell, close }: Pick<Props, "tell"> & { close: () => void }) {
  const [copies, setCopies] = useState<Copies | null>(null);
  const [problem, setProblem] = useState("");
  useEffect(() => {
    api.copies().then(setCopies, (failure) => setProblem(sentence(failure)));
  }, []);
  const objection = problem || copies?.objection || "";
  const move = copies?.moves[0];
  return (
    <Dialog
      title="Move replicas to a node with more capacity"
      action="Move"
      disabled={move === undefined}
      close={close}
      run={async () => {
        await api.moveCopies(move!.from, move!.to);
        tell(`Moving the replicas of ${plain(move!.fromName)} to ${plain(move!.toName)}.`);
      }}
    >
      {objection !== "" && (
        <p class="bad">
          <Text value={objection} max={1_000} />
        </p>
      )}
      {copies === null && problem === "" && <p class="faint">Querying the nodes…</p>}
      {copies !== null && objection === "" && move === undefined && <p>No replicas need to move.</p>}
      {move !== undefined && (
        <>
          <p>
            <Text value={`The replicas of ${move.fromName} will move to ${move.toName}: ${move.why}.`} max={1_000} />
          </p>
          <ol>
            {move.steps.map((step) => (
              <li key={step}>
                <Text value={step} max={1_000} />
              </li>
            ))}
          </ol>
        </>
      )}
    </Dialog>
  );
}

function Balance({ tell, close }: Pick<Props, "tell"> & { close: () => void }) {
  const [shares, setShares] = useState<Shares | null>(null);
  const [problem, setProblem] = useState("");
  useEffect(() => {
    api.rebalance(WATCHED_S, true).then(setShares, (failure) => setProblem(sentence(failure)));
  }, []);
  const even = shares !== null && shares.moves.length === 0;
  return (
    <Dialog
      title="Rebalance leaders"
      action="Rebalance"
      disabled={shares === null || even}
      close={close}
      run={async () => {
        const done = await api.rebalance(WATCHED_S, false);
        tell(
          done.moves.length === 0
            ? "The load is already balanced. Nothing was changed."
            : "The load will be balanced within a minute.",
        );
      }}
    >
      {problem !== "" && <p class="bad">{problem}</p>}
      {shares === null && problem === "" && <p class="faint">Measuring the load of each raft group for a few seconds…</p>}
      {even && <p>The load is already balanced.</p>}
      {shares !== null && !even && (
        <>
          <ul>
            {shares.moves.map((move) => (
              <li key={move.group}>
                <Text value={`${move.to} will lead raft group ${move.group} (${move.percent} % of the load)${from(move.from)}.`} max={1_000} />
              </li>
            ))}
          </ul>
          <p>
            <Text value={`Load afterwards: ${shares.nodes.map((node) => `${node.name} ${node.percentAfter} %`).join(", ")}.`} max={1_000} />
          </p>
        </>
      )}
    </Dialog>
  );
}

function from(node: string): string {
  return node === "" ? "" : ` instead of ${node}`;
}

function line(invitation: Invitation): string {
  return `Run this on the new machine within an hour: mainstay start --join ${invitation.address} --token ${invitation.token}`;
}
