import { useState } from "preact/hooks";
import { unchanged } from "./api/errors";
import { link } from "./hash-router";
import { api, type Limit, type Vhost, hasChanged } from "./api";
import { Dialog } from "./dialog";
import { Choice, Field, textOf } from "./forms";
import { count, pluralize } from "./format";
import { t, tx } from "./i18n";
import { usePolled } from "./polling";
import { live, useLive } from "./live";
import { DEFAULT_VHOST } from "./paging";
import { plainText, Text } from "./text";
import { StatusMessage } from "./status-message";

const POLL_INTERVAL_MS = 3_000;
const LIMITS = { "max-queues": t("Max queues"), "max-connections": t("Max connections") };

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
        <p>{t("Each virtual host has its own queues, exchanges, policies and permissions.")}</p>
        {canWrite && (
          <button type="button" onClick={() => setEdited("new")}>
            {t("New virtual host…")}
          </button>
        )}
      </div>
      <StatusMessage text={statusText} />
      {vhosts !== null && (
        <div class="panel scroll">
          <table class="stacks">
            <thead>
              <tr>
                <th scope="col">{t("Virtual host")}</th>
                <th scope="col">{t("Description")}</th>
                <th scope="col" class="number">
                  {t("Queues")}
                </th>
                <th scope="col" class="number">
                  {t("Exchanges")}
                </th>
                <th scope="col">{t("Limits")}</th>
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
                  <td class="number" data-label={t("queues")}>
                    {count(each.queues)}
                  </td>
                  <td class="number" data-label={t("exchanges")}>
                    {count(each.exchanges)}
                  </td>
                  <td>
                    {Object.keys(LIMITS)
                      .filter((limit) => (most(each, limit) ?? -1) >= 0)
                      .map((limit) => (limit === "max-queues" ? pluralize(most(each, limit)!, "queue") : pluralize(most(each, limit)!, "connection")))
                      .join(", ") || <span class="faint">{t("none")}</span>}
                  </td>
                  {canWrite && (
                    <td>
                      <div class="buttons">
                        <button type="button" aria-label={t("Edit virtual host {name}", { name: plainText(each.name) })} onClick={() => setEdited(each)}>
                          {t("Edit…")}
                        </button>
                        {each.name !== DEFAULT_VHOST && (
                          <button
                            type="button"
                            class="danger"
                            aria-label={t("Delete virtual host {name}", { name: plainText(each.name) })}
                            onClick={() => setRemoved(each)}
                          >
                            {t("Delete…")}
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
  const [seenLimits] = useState(limits);
  const present = (limit: string) => seenLimits.find((each) => each.vhost === vhost?.name && each.limit === limit)?.most;
  const run = async (fields: FormData) => {
    const name = vhost?.name ?? textOf(fields, "name");
    const type = textOf(fields, "type");
    const description = textOf(fields, "description");
    let isChanged = await hasChanged(api.putVhost(name, vhost, { description, ...(type !== (vhost?.defaultQueueType ?? "classic") && { defaultQueueType: type as Vhost["defaultQueueType"] }) }));
    for (const limit of live.isAdmin ? Object.keys(LIMITS) : []) {
      const text = textOf(fields, limit);
      if (text !== String(present(limit) ?? "")) {
        await (text === "" ? api.deleteVhostLimit(name, limit) : api.putVhostLimit(name, limit, present(limit), Number(text)));
        isChanged = true;
      }
    }
    if (!isChanged) {
      throw unchanged();
    }
    onResult(vhost === null ? t("The virtual host {name} was created.", { name: plainText(name) }) : t("The virtual host {name} was updated.", { name: plainText(name) }));
  };
  return (
    <Dialog title={vhost === null ? t("New virtual host") : t("Edit virtual host")} action={vhost === null ? t("Create") : t("Save")} close={close} run={run}>
      {vhost === null ? (
        <Field label={t("Name")} name="name" required />
      ) : (
        <p>
          <Text value={vhost.name} />
        </p>
      )}
      <Field label={t("Description")} name="description" value={vhost?.description} />
      <Choice
        label={t("Default queue type")}
        name="type"
        value={vhost?.defaultQueueType ?? "classic"}
        choices={{ classic: t("classic"), quorum: t("quorum"), stream: t("stream") }}
        note={t("Used when a client declares a queue without a type.")}
      />
      {live.isAdmin && (
        <div class="pairs">
          {Object.entries(LIMITS).map(([limit, label]) => (
            <Field key={limit} label={label} name={limit} type="number" min={0} value={present(limit)} placeholder={t("no limit")} />
          ))}
        </div>
      )}
      {vhost === null && <p class="faint">{t("Users need permissions in the new virtual host before they can use it.")}</p>}
    </Dialog>
  );
}

/** Deletes a virtual host with all its contents. If it has queues, the user must type its name. */
function Delete({ vhost, onResult, close }: { vhost: Vhost; onResult: (what: string) => void; close: () => void }) {
  const [typed, setTyped] = useState("");
  return (
    <Dialog
      title={t("Delete virtual host")}
      action={t("Delete")}
      danger
      disabled={vhost.queues > 0 && typed !== vhost.name}
      close={close}
      run={async () => {
        await api.deleteVhost(vhost.name);
        onResult(t("The virtual host {name} was deleted.", { name: plainText(vhost.name) }));
      }}
    >
      <p>
        {tx("{name} will be deleted with {queues} and all their messages, {exchanges}, its policies and permissions. Its connections will be closed.", { name: <Text value={vhost.name} />, queues: pluralize(vhost.queues, "queue"), exchanges: pluralize(vhost.exchanges, "exchange") })}
      </p>
      {vhost.queues > 0 && (
        <label>
          <span>{t("Type its name to confirm")}</span>
          <input name="sure" autocomplete="off" spellcheck={false} value={typed} onInput={(event) => setTyped(event.currentTarget.value)} />
        </label>
      )}
    </Dialog>
  );
}
