import { useState } from "preact/hooks";
import { api, type Fields, type Policy } from "./api";
import { Dialog } from "./dialog";
import { Check, Choice, Field, Settings, settingsOf, textOf } from "./forms";
import { t, tx, verbatim } from "./i18n";
import { usePolled } from "./polling";
import { live, useLive } from "./live";
import { VhostSelector } from "./paging";
import { plainText, Text } from "./text";
import { StatusMessage } from "./status-message";
import { literalOf } from "./typed-values";

const POLL_INTERVAL_MS = 3_000;

const APPLY_TO = {
  all: t("queues and exchanges"),
  queues: t("queues of any type"),
  classic_queues: t("classic queues"),
  quorum_queues: t("quorum queues"),
  streams: t("streams"),
  exchanges: t("exchanges"),
};

/** Lists and edits the policies of a virtual host. */
export function Policies({ vhost }: { vhost: string }) {
  useLive();
  const [changes, setChanges] = useState(0);
  const { value: policies, notFound } = usePolled("policies of " + vhost, () => api.policies(vhost), changes, POLL_INTERVAL_MS);
  const [edited, setEdited] = useState<Partial<Policy> | null>(null);
  const [removed, setRemoved] = useState<Policy | null>(null);
  const [statusText, setStatusText] = useState("");
  const onResult = (what: string) => {
    setStatusText(what);
    setChanges((n) => n + 1);
  };
  const canWrite = live.canWrite;
  return (
    <>
      <div class="title">
        <p>{t("A policy configures all queues and exchanges whose names match its pattern. If several match, the highest priority wins.")}</p>
        <VhostSelector page={["admin", "policies"]} vhost={vhost} />
        {canWrite && !notFound && (
          <button type="button" onClick={() => setEdited({})}>
            {t("New policy…")}
          </button>
        )}
      </div>
      <StatusMessage text={statusText} />
      {notFound ? (
        <p class="panel notice">{t("This virtual host does not exist.")}</p>
      ) : policies === null ? null : policies.length === 0 ? (
        <p class="panel notice">{t("No policies. Queues use the arguments that they were declared with.")}</p>
      ) : (
        <div class="panel scroll">
          <table class="stacks">
            <thead>
              <tr>
                <th scope="col">{t("Policy")}</th>
                <th scope="col">{t("Pattern")}</th>
                <th scope="col">{t("Applies to")}</th>
                <th scope="col" class="number">
                  {t("Priority")}
                </th>
                <th scope="col">{t("Settings")}</th>
                {canWrite && <th scope="col">{""}</th>}
              </tr>
            </thead>
            <tbody>
              {policies.map((each) => (
                <tr key={each.operator + each.name}>
                  <th scope="row" class="name">
                    <Text value={each.name} />
                    {each.operator && <span class="tag">{t("operator policy")}</span>}
                  </th>
                  <td class="name">
                    <code>
                      <Text value={each.pattern} />
                    </code>
                  </td>
                  <td>{(APPLY_TO as Record<string, string>)[each.applyTo] ?? each.applyTo}</td>
                  <td class="number" data-label={t("priority")}>
                    {each.priority}
                  </td>
                  <td class="name">
                    <Text value={shown(each.definition)} max={1_000} />
                  </td>
                  {canWrite && (
                    <td>
                      <div class="buttons">
                        <button type="button" aria-label={t("Edit policy {name}", { name: plainText(each.name) })} onClick={() => setEdited(each)}>
                          {t("Edit…")}
                        </button>
                        <button type="button" class="danger" aria-label={t("Delete policy {name}", { name: plainText(each.name) })} onClick={() => setRemoved(each)}>
                          {t("Delete…")}
                        </button>
                      </div>
                    </td>
                  )}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {edited !== null && <PolicyForm vhost={vhost} policy={edited} onResult={onResult} close={() => setEdited(null)} />}
      {removed !== null && (
        <Dialog
          title={t("Delete policy")}
          action={t("Delete")}
          danger
          close={() => setRemoved(null)}
          run={async () => {
            await api.deletePolicy(vhost, removed.name, removed.operator);
            onResult(t("The policy {name} was deleted.", { name: plainText(removed.name) }));
          }}
        >
          <p>
            {tx("Queues and exchanges that match {pattern} immediately lose the settings of {name}: {definition}. Queues without a limit can keep growing, and rejected messages are dropped if there is no dead letter exchange.", { pattern: <Text value={removed.pattern} />, name: <Text value={removed.name} />, definition: <Text value={shown(removed.definition)} max={1_000} /> })}
          </p>
        </Dialog>
      )}
    </>
  );
}

function shown(definition: Fields): string {
  return Object.entries(definition)
    .map(([name, value]) => `${name} = ${literalOf(value)}`)
    .join(", ");
}

interface FormProps {
  vhost: string;
  /** The policy to edit if it has a virtual host. Otherwise, the initial values of a new policy. */
  policy: Partial<Policy>;
  /** An explanation to show if the policy is for a single queue. */
  about?: string;
  /** Throws if the settings would not have their effect. */
  check?: (definition: Fields) => void;
  /** Returns a warning if the settings would remove stored messages. */
  loss?: (fields: FormData) => string;
  /** Returns a remark on the effect of the saved policy. */
  effect?: (name: string) => Promise<string>;
  onResult: (what: string) => void;
  close: () => void;
}

export function PolicyForm({ vhost, policy, about, check, loss, effect, onResult, close }: FormProps) {
  const [warning, setWarning] = useState("");
  const isNew = policy.vhost === undefined;
  const run = async (fields: FormData) => {
    const name = isNew ? textOf(fields, "name") : policy.name!;
    const definition = settingsOf(fields);
    check?.(definition);
    await api.putPolicy(vhost, name, isNew ? null : policy, {
      pattern: textOf(fields, "pattern"),
      applyTo: textOf(fields, "applyTo"),
      priority: Number(textOf(fields, "priority") || 0),
      definition,
      operator: policy.operator ?? fields.has("operator"),
    });
    const saved = isNew ? t("The policy {name} was created.", { name: plainText(name) }) : t("The policy {name} was updated.", { name: plainText(name) });
    onResult(`${saved} ${(await effect?.(name)) ?? ""}`.trim());
  };
  return (
    <Dialog title={isNew ? t("New policy") : t("Edit policy")} action={isNew ? t("Create") : t("Save")} danger={warning !== ""} onInput={(fields) => setWarning(loss?.(fields) ?? "")} close={close} run={run}>
      {about !== undefined && <p>{about}</p>}
      {isNew ? (
        <Field label={t("Name")} name="name" value={policy.name} required />
      ) : (
        <p>
          <Text value={policy.name!} />
        </p>
      )}
      <Field
        label={t("Pattern")}
        name="pattern"
        value={policy.pattern}
        required
        placeholder={verbatim("^orders\\.")}
        note={t("A regular expression. For example, ^orders\\. matches names that start with “orders.”")}
      />
      <div class="pairs">
        <Choice label={t("Applies to")} name="applyTo" value={policy.applyTo ?? "queues"} choices={APPLY_TO} />
        <Field label={t("Priority")} name="priority" type="number" value={policy.priority ?? 0} />
      </div>
      <Settings of={policy.definition ?? {}} />
      {warning !== "" && <p class="banner warn" role="status">{warning}</p>}
      {loss === undefined && <small>{t("Limits also apply to the messages that are stored already.")}</small>}
      {isNew && <Check label={t("Operator policy: caps the values of other policies and arguments")} name="operator" />}
    </Dialog>
  );
}
