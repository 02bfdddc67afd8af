import { useEffect, useState } from "preact/hooks";
import { api, type ClusterNode, type ReplicaMoves, type Invitation, type Plan, type Rebalance as RebalancePlan, type Replacement } from "./api";
import { Dialog, errorMessage } from "./dialog";
import { plainText, Text } from "./text";

interface Props {
  node: ClusterNode;
  /** Whether this node serves the console. */
  isLocal: boolean;
  onResult: (what: string) => void;
}

/** An admin's actions on a cluster node. */
export function NodeActions({ node, isLocal, onResult }: Props) {
  const [openDialog, setOpenDialog] = useState<"" | "replace" | "remove">("");
  const displayName = plainText(node.name);
  const run = async (what: Promise<unknown>, done: string) => {
    try {
      await what;
      onResult(done);
    } catch (failure) {
      onResult(errorMessage(failure));
    }
  };
  if (node.leaving) {
    return (
      <button
        type="button"
        aria-label={`Keep ${displayName}`}
        onClick={() => run(api.cancelReplacement(node.node), `${displayName} stays in the cluster.`)}
      >
        Keep node
      </button>
    );
  }
  return (
    <div class="buttons">
      <button
        type="button"
        aria-label={node.drained ? `Undrain ${displayName}` : `Drain ${displayName}`}
        title={node.drained ? "" : "Transfers its leaderships to other nodes, so that it can be stopped without a failover. Lasts until it restarts."}
        onClick={() =>
          run(
            api.drainNode(node.node, !node.drained),
            node.drained ? `${displayName} will lead raft groups again within seconds.` : `Transferring the leaderships of ${displayName} to other nodes.`,
          )
        }
      >
        {node.drained ? "Undrain" : "Drain"}
      </button>
      <button type="button" aria-label={`Replace ${displayName}`} onClick={() => setOpenDialog("replace")}>
        Replace…
      </button>
      <button type="button" aria-label={`Remove ${displayName}`} onClick={() => setOpenDialog("remove")}>
        Remove…
      </button>
      {openDialog === "replace" && <Replace node={node} isLocal={isLocal} onResult={onResult} close={() => setOpenDialog("")} />}
      {openDialog === "remove" && <Remove node={node} isLocal={isLocal} onResult={onResult} close={() => setOpenDialog("")} />}
    </div>
  );
}

/**
 * Shows the plan for replacing a node and, once confirmed, the join command for the new machine.
 */
function Replace({ node, isLocal, onResult, close }: Props & { close: () => void }) {
  const { plan, objection } = usePlan<Replacement>(() => api.replacement(node.node));
  return (
    <Dialog
      title={`Replace node ${plainText(node.name)}`}
      action="Replace"
      danger
      disabled={plan === null || objection !== ""}
      close={close}
      run={async (fields) => {
        const invitation = plan!.needsMachine ? await api.invite() : null;
        await api.replaceNode(node.node, fields.get("lose") !== null);
        onResult(invitation === null ? `Another node is replacing ${plainText(node.name)}.` : joinInstruction(invitation));
      }}
    >
      <Steps plan={plan} objection={objection} isLocal={isLocal} />
    </Dialog>
  );
}

/** Shows the plan for removing a node, and removes it once confirmed. */
function Remove({ node, isLocal, onResult, close }: Props & { close: () => void }) {
  const { plan, objection } = usePlan(() => api.removal(node.node));
  return (
    <Dialog
      title={`Remove ${plainText(node.name)} from the cluster`}
      action="Remove"
      danger
      disabled={plan === null || objection !== ""}
      close={close}
      run={async (fields) => {
        const { pending } = await api.removeNode(node.node, fields.get("lose") !== null);
        onResult(`${plainText(node.name)} ${pending ? "will be removed when its replicas have moved" : "was removed from the cluster"}.`);
      }}
    >
      <Steps plan={plan} objection={objection} isLocal={isLocal} />
    </Dialog>
  );
}

function usePlan<P extends Plan>(load: () => Promise<P>) {
  const [plan, setPlan] = useState<P | null>(null);
  const [problem, setProblem] = useState("");
  useEffect(() => {
    load().then(setPlan, (failure) => setProblem(errorMessage(failure)));
  }, []);
  return { plan, objection: problem || plan?.objection || "" };
}

function Steps({ plan, objection, isLocal }: { plan: Plan | null; objection: string; isLocal: boolean }) {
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
      {isLocal && <p>This node serves the console that you are using. Continue on another node's console.</p>}
      {plan.losesData && (
        <label class="check">
          <input type="checkbox" name="lose" required /> I accept that data stored only on this node may be lost.
        </label>
      )}
    </>
  );
}

const MEASURE_SECONDS = 3;

/** The actions that rebalance leaders and move replicas. Each shows its plan first. */
export function Rebalance({ onResult }: Pick<Props, "onResult">) {
  const [openDialog, setOpenDialog] = useState(false);
  const [moving, setMoving] = useState(false);
  return (
    <div class="buttons">
      <button
        type="button"
        title="Transfers raft group leaderships to even out the load across the nodes."
        onClick={() => setOpenDialog(true)}
      >
        Rebalance…
      </button>
      <button
        type="button"
        title="Moves replicas of queues, topics and transactions to nodes with more capacity."
        onClick={() => setMoving(true)}
      >
        Move replicas…
      </button>
      {openDialog && <RebalanceDialog onResult={onResult} close={() => setOpenDialog(false)} />}
      {moving && <MoveReplicas onResult={onResult} close={() => setMoving(false)} />}
    </div>
  );
}

/** Cancels a replica move that is in progress. */
export function CancelReplicaMove({ node, onResult }: Pick<Props, "onResult"> & { node: number }) {
  const keep = () =>
    api.cancelReplicaMove(node).then(
      () => onResult("The replica move was cancelled."),
      (failure) => onResult(errorMessage(failure)),
    );
  return (
    <button type="button" onClick={keep}>
      Cancel move
    </button>
  );
}

/** Moves the replicas of one node. The next move is offered when this one has completed. */
function MoveReplicas({ onResult, close }: Pick<Props, "onResult"> & { close: () => void }) {
  const [replicaMoves, setReplicaMoves] = useState<ReplicaMoves | null>(null);
  const [problem, setProblem] = useState("");
  useEffect(() => {
    api.replicaMoves().then(setReplicaMoves, (failure) => setProblem(errorMessage(failure)));
  }, []);
  const objection = problem || replicaMoves?.objection || "";
  const move = replicaMoves?.moves[0];
  return (
    <Dialog
      title="Move replicas to nodes with more capacity"
      action="Move"
      disabled={move === undefined}
      close={close}
      run={async () => {
        await api.moveReplicas(move!.from, move!.to);
        onResult(`Moving the replicas of ${plainText(move!.fromName)} to ${plainText(move!.toName)}.`);
      }}
    >
      {objection !== "" && (
        <p class="bad">
          <Text value={objection} max={1_000} />
        </p>
      )}
      {replicaMoves === null && problem === "" && <p class="faint">Querying the nodes…</p>}
      {replicaMoves !== null && objection === "" && move === undefined && <p>No replicas need to move.</p>}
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

function RebalanceDialog({ onResult, close }: Pick<Props, "onResult"> & { close: () => void }) {
  const [plan, setPlan] = useState<RebalancePlan | null>(null);
  const [problem, setProblem] = useState("");
  useEffect(() => {
    api.rebalance(MEASURE_SECONDS, true).then(setPlan, (failure) => setProblem(errorMessage(failure)));
  }, []);
  const isBalanced = plan !== null && plan.moves.length === 0;
  return (
    <Dialog
      title="Rebalance leaders"
      action="Rebalance"
      disabled={plan === null || isBalanced}
      close={close}
      run={async () => {
        const done = await api.rebalance(MEASURE_SECONDS, false);
        onResult(
          done.moves.length === 0
            ? "The load is already balanced. Nothing was changed."
            : "The load will be balanced within a minute.",
        );
      }}
    >
      {problem !== "" && <p class="bad">{problem}</p>}
      {plan === null && problem === "" && <p class="faint">Measuring the load of each raft group for a few seconds…</p>}
      {isBalanced && <p>The load is already balanced.</p>}
      {plan !== null && !isBalanced && (
        <>
          <ul>
            {plan.moves.map((move) => (
              <li key={move.group}>
                <Text value={`${move.to} will lead raft group ${move.group} (${move.percent} % of the load)${from(move.from)}.`} max={1_000} />
              </li>
            ))}
          </ul>
          <p>
            <Text value={`Load afterwards: ${plan.nodes.map((node) => `${node.name} ${node.percentAfter} %`).join(", ")}.`} max={1_000} />
          </p>
        </>
      )}
    </Dialog>
  );
}

function from(node: string): string {
  return node === "" ? "" : ` instead of ${node}`;
}

function joinInstruction(invitation: Invitation): string {
  return `Run this on the new machine within an hour: mainstay start --join ${invitation.address} --token ${invitation.token}`;
}
