import { useState } from "preact/hooks";
import type { AclPattern, ClientQuota, KafkaAcl } from "./api/schema";
import { type Column, PolledList } from "./data-table";
import { Dialog, InputError } from "./dialog";
import { bytes, pluralize, rateOf } from "./format";
import { Check, Choice, Field, textOf } from "./forms";
import { fromNode, t, tx } from "./i18n";
import { FIRST_PAGE } from "./paging";
import { usePolled } from "./polling";
import { Text } from "./text";
import { topicApi } from "./topic-api";

const POLL_INTERVAL_MS = 3_000;
const OPERATIONS = ["read", "write", "describe", "create", "delete", "alter", "describe_configs", "alter_configs", "all"];

const label = (code: string) => fromNode(code.replaceAll("_", " "));

function resourceOf(acl: AclPattern) {
  const values = { resource: label(acl.resource), name: <Text value={acl.name} /> };
  return acl.pattern === "prefixed" ? tx("{resource}s starting with {name}", values) : <><span class="faint">{values.resource}</span> {values.name}</>;
}

/** Lists the Kafka ACLs of the namespace, or those that apply to one topic. */
export function Acls({ topic = "" }: { topic?: string }) {
  const [epoch, setEpoch] = useState(0);
  const [isAdding, setAdding] = useState(false);
  const [removed, setRemoved] = useState<KafkaAcl | null>(null);
  const change = async (add: KafkaAcl[], remove: KafkaAcl[]) => {
    await topicApi.changeAcls({ add, remove });
    setEpoch(epoch + 1);
  };
  const add = async (fields: FormData) => {
    const text = (name: string) => textOf(fields, name);
    const operations = OPERATIONS.filter((each) => fields.has(each));
    if (operations.length === 0) {
      throw new InputError(t("Select at least one operation."));
    }
    const principal = "User:" + text("user").trim().replace(/^User:/, "");
    const acl = { resource: text("resource"), pattern: text("pattern"), name: text("name"), principal, host: text("host").trim(), permission: text("permission") };
    await change(operations.map((operation) => ({ ...acl, operation })), []);
  };
  const columns: Column<KafkaAcl>[] = [
    { title: t("Principal"), sort: "principal", kind: "name", cell: (each) => <Text value={each.principal} /> },
    { title: t("Permission"), sort: "permission", cell: (each) => <span class={each.permission === "allow" ? "status ok" : "status bad"}>{fromNode(each.permission)}</span> },
    { title: t("Operation"), sort: "operation", cell: (each) => label(each.operation) },
    { title: t("Resource"), sort: "name", kind: "name", cell: resourceOf },
    { title: t("Host"), cell: (each) => <Text value={each.host} /> },
    { title: "", cell: (each) => <div class="buttons"><button type="button" class="danger" onClick={() => setRemoved(each)}>{t("Remove…")}</button></div> },
  ];
  return (
    <>
      <PolledList total={(n) => pluralize(n, "ACL")} search={t("Find ACLs")} noMatch={t("No ACL matches the search.")} read={(query) => topicApi.acls(query, topic)} epoch={epoch} columns={columns} keyOf={(each) => JSON.stringify(each)} empty={t("No ACLs. A resource that is not closed is open to all users, within the limits of their role.")}>
        <button type="button" onClick={() => setAdding(true)}>{t("New ACL…")}</button>
      </PolledList>
      <ClosedResources topic={topic} aclEpoch={epoch} />
      {isAdding && (
        <Dialog title={t("New ACL")} action={t("Add")} close={() => setAdding(false)} run={add}>
          <div class="pairs">
            <Field label={t("User")} name="user" required placeholder={t("a name, or * for all")} />
            <Choice label={t("Permission")} name="permission" value="allow" choices={{ allow: t("Allow"), deny: t("Deny") }} />
            <Choice label={t("Resource")} name="resource" value="topic" choices={{ topic: t("Topic"), group: t("Consumer group"), transactional_id: t("Transactional ID") }} />
            <Choice label={t("Match")} name="pattern" value="literal" choices={{ literal: t("Exact name, or *"), prefixed: t("Prefix") }} />
            <Field label={t("Name")} name="name" value={topic} required />
            <Field label={t("Client address")} name="host" value="*" required />
          </div>
          <fieldset>
            <legend>{t("Operations")}</legend>
            {OPERATIONS.map((each) => <Check key={each} label={label(each)} name={each} on={each === "read"} />)}
          </fieldset>
          <p class="faint">{t("Once a resource has any ACL, it is closed to the users that no ACL allows.")}</p>
        </Dialog>
      )}
      {removed !== null && (
        <Dialog title={t("Remove ACL")} action={t("Remove")} danger close={() => setRemoved(null)} run={() => change([], [removed])}>
          <p>{tx("{principal}: {permission} {operation} on {resource}", { principal: <Text value={removed.principal} />, permission: fromNode(removed.permission), operation: label(removed.operation), resource: resourceOf(removed) })}</p>
          <p>{t("A resource that loses its last allow entry stays closed until you open it.")}</p>
        </Dialog>
      )}
    </>
  );
}

/** Lists the resources that have lost their last allow entry, if there are any. */
function ClosedResources({ topic, aclEpoch }: { topic: string; aclEpoch: number }) {
  const [epoch, setEpoch] = useState(0);
  const [opened, setOpened] = useState<AclPattern | null>(null);
  const { value: first } = usePolled("closed " + topic, () => topicApi.closed(FIRST_PAGE, topic), epoch + aclEpoch, POLL_INTERVAL_MS);
  const open = async (pattern: AclPattern) => {
    await topicApi.open(pattern);
    setEpoch(epoch + 1);
  };
  const columns: Column<AclPattern>[] = [
    { title: t("Resource"), sort: "name", kind: "name", cell: resourceOf },
    { title: "", cell: (each) => <div class="buttons"><button type="button" class="danger" onClick={() => setOpened(each)}>{t("Open to all…")}</button></div> },
  ];
  return first === null || first.total === 0 ? null : (
    <>
      <PolledList total={(n) => t("Closed resources: {n}", { n })} search={t("Find closed resources")} noMatch={t("No closed resource matches the search.")} read={(query) => topicApi.closed(query, topic)} epoch={epoch + aclEpoch} columns={columns} keyOf={(each) => JSON.stringify(each)} empty="" prefix="closed-" />
      {opened !== null && (
        <Dialog title={t("Open resource")} action={t("Open to all")} danger close={() => setOpened(null)} run={() => open(opened)}>
          <p>{tx("This opens {resource} to all users, within the limits of their role and of other ACLs.", { resource: resourceOf(opened) })}</p>
        </Dialog>
      )}
    </>
  );
}

const RATES = { producerByteRate: t("Produce (bytes/s)"), consumerByteRate: t("Consume (bytes/s)"), requestPercentage: t("Request time (% of a thread)") };
const RATE_KEYS = Object.keys(RATES) as (keyof typeof RATES)[];
/** The name of the default entity in Kafka's tools. */
const DEFAULT = "<default>";

const entity = (name: string | undefined) => (name ? <Text value={name} /> : <span class="faint">{name === "" ? DEFAULT : t("any")}</span>);
const byteRate = (rate: number | undefined) => (rate === undefined ? "–" : rateOf(bytes(rate)));

/** Lists the quotas of Kafka clients. */
export function Quotas() {
  const [epoch, setEpoch] = useState(0);
  const [edited, setEdited] = useState<ClientQuota | null>(null);
  const isNew = edited?.user === undefined && edited?.client === undefined;
  const save = async (fields: FormData) => {
    const quota: ClientQuota = {};
    for (const part of ["user", "client"] as const) {
      const typed = textOf(fields, part).trim();
      const name = isNew ? (typed === DEFAULT ? "" : typed || undefined) : edited?.[part];
      if (name !== undefined) {
        quota[part] = name;
      }
    }
    for (const key of RATE_KEYS.filter((each) => textOf(fields, each).trim() !== "")) {
      quota[key] = Number(textOf(fields, key));
      if (!Number.isFinite(quota[key])) {
        throw new InputError(t("{name} must be a number.", { name: RATES[key] }));
      }
    }
    await topicApi.putQuota(edited ?? {}, quota);
    setEpoch(epoch + 1);
  };
  const columns: Column<ClientQuota>[] = [
    { title: t("User"), sort: "user", kind: "name", cell: (each) => entity(each.user) },
    { title: t("Client ID"), sort: "client", kind: "name", cell: (each) => entity(each.client) },
    { title: t("rate|Produce"), sort: "producerByteRate", kind: "number", cell: (each) => byteRate(each.producerByteRate) },
    { title: t("Consume"), sort: "consumerByteRate", kind: "number", cell: (each) => byteRate(each.consumerByteRate) },
    { title: t("Request time"), sort: "requestPercentage", kind: "number", cell: (each) => (each.requestPercentage === undefined ? "–" : each.requestPercentage + "%") },
    { title: "", cell: (each) => <div class="buttons"><button type="button" onClick={() => setEdited(each)}>{t("Edit…")}</button></div> },
  ];
  return (
    <>
      <PolledList total={(n) => pluralize(n, "quota")} search={t("Find quotas")} noMatch={t("No quota matches the search.")} read={topicApi.quotas} epoch={epoch} columns={columns} keyOf={(each) => JSON.stringify([each.user, each.client])} empty={t("No quotas. Kafka clients are not throttled.")}>
        <button type="button" onClick={() => setEdited({})}>{t("Set quota…")}</button>
      </PolledList>
      {edited !== null && (
        <Dialog title={t("Set quota")} scope="" action={t("Save")} close={() => setEdited(null)} run={save}>
          {isNew ? (
            <div class="pairs">
              <Field label={t("User")} name="user" placeholder={t("any")} suggestions={[DEFAULT]} />
              <Field label={t("Client ID")} name="client" placeholder={t("any")} suggestions={[DEFAULT]} />
            </div>
          ) : (
            <p>{tx("User {user}, client ID {client}", { user: entity(edited.user), client: entity(edited.client) })}</p>
          )}
          {RATE_KEYS.map((key) => <Field key={key} label={RATES[key]} name={key} value={edited[key]} placeholder={t("not set")} />)}
          <p class="faint">{t("These replace the current limits, and apply per node in all namespaces. Clear all three to remove the quota.")}</p>
        </Dialog>
      )}
    </>
  );
}
