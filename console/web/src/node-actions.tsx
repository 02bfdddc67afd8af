import { useEffect, useState } from "preact/hooks";
import { api, type ClusterNode, type ReplicaMoves, type Invitation, type Plan, type Rebalance as RebalancePlan, type Replacement } from "./api";
import { Dialog, errorMessage } from "./dialog";
import { t } from "./i18n";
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
        aria-label={t("Keep {name}", { name: displayName })}
        onClick={() => run(api.cancelReplacement(node.node), t("{name} stays in the cluster.", { name: displayName }))}
      >
        {t("Keep node")}
      </button>
    );
  }
  return (
    <div class="buttons">
      <button
        type="button"
        aria-label={node.drained ? t("Undrain {name}", { name: displayName }) : t("Drain {name}", { name: displayName })}
        disabled={node.state !== "up" && !node.drained}
        title={node.drained ? "" : t("Transfers its leaderships to other nodes, so that it can be stopped without a failover. Lasts until it restarts.")}
        onClick={() =>
          run(
            api.drainNode(node.node, !node.drained),
            node.drained ? t("{name} will lead raft groups again within seconds.", { name: displayName }) : t("Transferring the leaderships of {name} to other nodes.", { name: displayName }),
          )
        }
      >
        {node.drained ? t("Undrain") : t("Drain")}
      </button>
      <button type="button" aria-label={t("Replace {name}", { name: displayName })} onClick={() => setOpenDialog("replace")}>
        {t("Replace…")}
      </button>
      <button type="button" aria-label={t("Remove {name}", { name: displayName })} onClick={() => setOpenDialog("remove")}>
        {t("Remove…")}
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
      title={t("Replace node {name}", { name: plainText(node.name) })}
      action={t("Replace")}
      danger
      disabled={plan === null || objection !== ""}
      close={close}
      run={async (fields) => {
        const invitation = plan!.needsMachine ? await api.invite() : null;
        await api.replaceNode(node.node, fields.get("lose") !== null);
        onResult(invitation === null ? t("Another node is replacing {name}.", { name: plainText(node.name) }) : joinInstruction(invitation));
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
      title={t("Remove {name} from the cluster", { name: plainText(node.name) })}
      action={t("Remove")}
      danger
      disabled={plan === null || objection !== ""}
      close={close}
      run={async (fields) => {
        const { pending } = await api.removeNode(node.node, fields.get("lose") !== null);
        onResult(pending ? t("{name} will be removed when its replicas have moved.", { name: plainText(node.name) }) : t("{name} was removed from the cluster.", { name: plainText(node.name) }));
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
    return <p class="faint">{t("Querying the nodes…")}</p>;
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
      {isLocal && <p>{t("This node serves the console that you are using. Continue on another node's console.")}</p>}
      {plan.losesData && (
        <label class="check">
          <input type="checkbox" name="lose" required /> {t("I accept that data stored only on this node may be lost.")}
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
        title={t("Transfers raft group leaderships to even out the load across the nodes.")}
        onClick={() => setOpenDialog(true)}
      >
        {t("Rebalance…")}
      </button>
      <button
        type="button"
        title={t("Moves replicas of queues, topics and transactions to nodes with more capacity.")}
        onClick={() => setMoving(true)}
      >
        {t("Move replicas…")}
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
      () => onResult(t("The replica move was cancelled.")),
      (failure) => onResult(errorMessage(failure)),
    );
  return (
    <button type="button" onClick={keep}>
      {t("Cancel move")}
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
      title={t("Move replicas to nodes with more capacity")}
      action={t("Move")}
      disabled={move === undefined}
      close={close}
      run={async () => {
        await api.moveReplicas(move!.from, move!.to);
        onResult(t("Moving the replicas of {fromName} to {toName}.", { fromName: plainText(move!.fromName), toName: plainText(move!.toName) }));
      }}
    >
      {objection !== "" && (
        <p class="bad">
          <Text value={objection} max={1_000} />
        </p>
      )}
      {replicaMoves === null && problem === "" && <p class="faint">{t("Querying the nodes…")}</p>}
      {replicaMoves !== null && objection === "" && move === undefined && <p>{t("No replicas need to move.")}</p>}
      {move !== undefined && (
        <>
          <p>
            <Text value={t("The replicas of {fromName} will move to {toName}: {why}.", { fromName: move.fromName, toName: move.toName, why: move.why })} max={1_000} />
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
      title={t("Rebalance leaders")}
      action={t("Rebalance")}
      disabled={plan === null || isBalanced}
      close={close}
      run={async () => {
        const done = await api.rebalance(MEASURE_SECONDS, false);
        onResult(
          done.moves.length === 0
            ? t("The load is already balanced. Nothing was changed.")
            : t("The load will be balanced within a minute."),
        );
      }}
    >
      {problem !== "" && <p class="bad">{problem}</p>}
      {plan === null && problem === "" && <p class="faint">{t("Measuring the load of each raft group for a few seconds…")}</p>}
      {isBalanced && <p>{t("The load is already balanced.")}</p>}
      {plan !== null && !isBalanced && (
        <>
          <ul>
            {plan.moves.map((move) => (
              <li key={move.group}>
                <Text value={describeTransfer(move)} max={1_000} />
              </li>
            ))}
          </ul>
          <p>
            <Text value={t("Load afterwards: {list}.", { list: plan.nodes.map((node) => `${node.name} ${node.percentAfter} %`).join(", ") })} max={1_000} />
          </p>
        </>
      )}
    </Dialog>
  );
}

function describeTransfer({ to, group, percent, from }: RebalancePlan["moves"][number]): string {
  return from === ""
    ? t("{to} will lead raft group {group} ({percent} % of the load).", { to, group, percent })
    : t("{to} will lead raft group {group} ({percent} % of the load) instead of {from}.", { to, group, percent, from });
}

function joinInstruction(invitation: Invitation): string {
  return t("Run this on the new machine within an hour: mainstay start --join {address} --token {token}", { address: invitation.address, token: invitation.token });
}
