import { useState } from "preact/hooks";
import { link } from "./hash-router";
import { api, type Limit, type Vhost } from "./api";
import { Dialog } from "./dialog";
import { Choice, Field, textOf } from "./forms";
import { count, pluralize } from "./format";
import { usePolled } from "./polling";
import { live, useLive } from "./live";
import { DEFAULT_VHOST } from "./paging";
import { plainText, Text } from "./text";
import { StatusMessage } from "./status-message";

const POLL_INTERVAL_MS = 3_000;
const LIMITS = { "max-queues": "Max queues", "max-connections": "Max connections" };

/** Lists and edits virtual hosts, which are isolated sets of queues and exchanges. */
export function VirtualHosts() {
  useLive();
  const [changes, setChanges] = useState(0);
  const { value: vhosts } = usePolled("vhosts", api.vhosts, changes, POLL_INTERVAL_MS);
  const { value: limits } = usePolled("vhost limits", api.vhostLimits, changes, POLL_INTERVAL_MS);
  const [edited, setEdited] = useState<Vhost | "new" | null>(null);
  const [removed, setRemoved] = useState<Vhost | null>(null);
  const [statusText, setStatusText] = useState("");
  const onResult = (what: string) => {
    setStatusText(what);
    setChanges((n) => n + 1);
  };
  const canWrite = live.canWrite;
  const most = (vhost: Vhost, limit: string) => limits?.find((each) => each.vhost === vhost.name && each.limit === limit)?.most;
  return (
    <>
      <div class="title">
        <p>Each virtual host has its own queues, exchanges, policies and permissions.</p>
        {canWrite && (
          <button type="button" onClick={() => setEdited("new")}>
            New virtual host…
          </button>
        )}
      </div>
      <StatusMessage text={statusText} />
      {vhosts !== null && (
        <div class="panel scroll">
          <table class="stacks">
            <thead>
              <tr>
                <th scope="col">Virtual host</th>
                <th scope="col">Description</th>
                <th scope="col" class="number">
                  Queues
                </th>
                <th scope="col" class="number">
                  Exchanges
                </th>
                <th scope="col">Limits</th>
                {canWrite && <th scope="col">{""}</th>}
              </tr>
            </thead>
            <tbody>
              {vhosts.map((each) => (
                <tr key={each.name}>
                  <th scope="row" class="name">
                    <a href={link("queues", each.name)}>
                      <Text value={each.name} />
                    </a>
                  </th>
                  <td class="name">{each.description !== "" && <Text value={each.description} max={1_000} />}</td>
                  <td class="number" data-label="queues">
                    {count(each.queues)}
                  </td>
                  <td class="number" data-label="exchanges">
                    {count(each.exchanges)}
                  </td>
                  <td>
                    {Object.keys(LIMITS)
                      .filter((limit) => (most(each, limit) ?? -1) >= 0)
                      .map((limit) => `${count(most(each, limit)!)} ${limit.slice(4)}`)
                      .join(", ") || <span class="faint">none</span>}
                  </td>
                  {canWrite && (
                    <td>
                      <div class="buttons">
                        <button type="button" aria-label={`Edit virtual host ${plainText(each.name)}`} onClick={() => setEdited(each)}>
                          Edit…
                        </button>
                        {each.name !== DEFAULT_VHOST && (
                          <button
                            type="button"
                            class="danger"
                            aria-label={`Delete virtual host ${plainText(each.name)}`}
                            onClick={() => setRemoved(each)}
                          >
                            Delete…
                          </button>
                        )}
                      </div>
                    </td>
                  )}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {edited !== null && (
        <Form vhost={edited === "new" ? null : edited} limits={limits ?? []} onResult={onResult} close={() => setEdited(null)} />
      )}
      {removed !== null && <Delete vhost={removed} onResult={onResult} close={() => setRemoved(null)} />}
    </>
  );
}

interface FormProps {
  vhost: Vhost | null;
  limits: Limit[];
  onResult: (what: string) => void;
  close: () => void;
}

function Form({ vhost, limits, onResult, close }: FormProps) {
  const present = (limit: string) => limits.find((each) => each.vhost === vhost?.name && each.limit === limit)?.most;
  const run = async (fields: FormData) => {
    const name = vhost?.name ?? textOf(fields, "name");
    const type = textOf(fields, "type");
    await api.putVhost(name, textOf(fields, "description"), type === (vhost?.defaultQueueType ?? "classic") ? undefined : type);
    for (const limit of live.isAdmin ? Object.keys(LIMITS) : []) {
      const text = textOf(fields, limit);
      if (text !== "") {
        await api.putVhostLimit(name, limit, Number(text));
      } else if (present(limit) !== undefined) {
        await api.deleteVhostLimit(name, limit);
      }
    }
    onResult(`The virtual host ${plainText(name)} was ${vhost === null ? "created" : "updated"}.`);
  };
  return (
    <Dialog title={vhost === null ? "New virtual host" : "Edit virtual host"} action={vhost === null ? "Create" : "Save"} close={close} run={run}>
      {vhost === null ? (
        <Field label="Name" name="name" required />
      ) : (
        <p>
          <Text value={vhost.name} />
        </p>
      )}
      <Field label="Description" name="description" value={vhost?.description} />
      <Choice
        label="Default queue type"
        name="type"
        value={vhost?.defaultQueueType ?? "classic"}
        choices={{ classic: "classic", quorum: "quorum", stream: "stream" }}
        note="Used when a client declares a queue without a type."
      />
      {live.isAdmin && (
        <div class="pairs">
          {Object.entries(LIMITS).map(([limit, label]) => (
            <Field key={limit} label={label} name={limit} type="number" min={0} value={present(limit)} placeholder="no limit" />
          ))}
        </div>
      )}
      {vhost === null && <p class="faint">Users need permissions in the new virtual host before they can use it.</p>}
    </Dialog>
  );
}

/** Deletes a virtual host with all its contents. If it has queues, the user must type its name. */
function Delete({ vhost, onResult, close }: { vhost: Vhost; onResult: (what: string) => void; close: () => void }) {
  const [typed, setTyped] = useState("");
  return (
    <Dialog
      title="Delete virtual host"
      action="Delete"
      danger
      disabled={vhost.queues > 0 && typed !== vhost.name}
      close={close}
      run={async () => {
        await api.deleteVhost(vhost.name);
        onResult(`The virtual host ${plainText(vhost.name)} was deleted.`);
      }}
    >
      <p>
        <Text value={vhost.name} /> will be deleted with {pluralize(vhost.queues, "queue")} and all their messages,{" "}
        {pluralize(vhost.exchanges, "exchange")}, its policies and permissions. Its connections will be closed.
      </p>
      {vhost.queues > 0 && (
        <label>
          <span>Type its name to confirm</span>
          <input name="sure" autocomplete="off" spellcheck={false} value={typed} onInput={(event) => setTyped(event.currentTarget.value)} />
        </label>
      )}
    </Dialog>
  );
}
