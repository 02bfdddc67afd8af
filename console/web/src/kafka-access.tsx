import { useState } from "preact/hooks";
import type { ClientQuota, KafkaAcl } from "./api/schema";
import { type Column, PolledList } from "./data-table";
import { Dialog, InputError } from "./dialog";
import { bytes } from "./format";
import { Check, Choice, Field, textOf } from "./forms";
import { Text } from "./text";
import { topicApi } from "./topic-api";

const OPERATIONS = ["read", "write", "describe", "create", "delete", "alter", "describe_configs", "alter_configs", "all"];

const label = (code: string) => code.replaceAll("_", " ");

function resourceOf(acl: KafkaAcl) {
  return <><span class="faint">{label(acl.resource)}{acl.pattern === "prefixed" && "s starting with"}</span> <Text value={acl.name} /></>;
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
      throw new InputError("Select at least one operation.");
    }
    const principal = "User:" + text("user").trim().replace(/^User:/, "");
    const acl = { resource: text("resource"), pattern: text("pattern"), name: text("name"), principal, host: text("host").trim(), permission: text("permission") };
    await change(operations.map((operation) => ({ ...acl, operation })), []);
  };
  const columns: Column<KafkaAcl>[] = [
    { title: "Principal", sort: "principal", kind: "name", cell: (each) => <Text value={each.principal} /> },
    { title: "Permission", sort: "permission", cell: (each) => <span class={each.permission === "allow" ? "status ok" : "status bad"}>{each.permission}</span> },
    { title: "Operation", sort: "operation", cell: (each) => label(each.operation) },
    { title: "Resource", sort: "name", kind: "name", cell: resourceOf },
    { title: "Host", cell: (each) => <Text value={each.host} /> },
    { title: "", cell: (each) => <div class="buttons"><button type="button" class="danger" onClick={() => setRemoved(each)}>Remove…</button></div> },
  ];
  return (
    <>
      <PolledList noun="ACL" read={(query) => topicApi.acls(query, topic)} epoch={epoch} columns={columns} keyOf={(each) => JSON.stringify(each)} empty="No ACLs. A resource without ACLs is open to all users, within the limits of their role.">
        <button type="button" onClick={() => setAdding(true)}>New ACL…</button>
      </PolledList>
      {isAdding && (
        <Dialog title="New ACL" action="Add" close={() => setAdding(false)} run={add}>
          <div class="pairs">
            <Field label="User" name="user" required placeholder="a name, or * for all" />
            <Choice label="Permission" name="permission" value="allow" choices={{ allow: "Allow", deny: "Deny" }} />
            <Choice label="Resource" name="resource" value="topic" choices={{ topic: "Topic", group: "Consumer group", transactional_id: "Transactional ID" }} />
            <Choice label="Match" name="pattern" value="literal" choices={{ literal: "Exact name, or *", prefixed: "Prefix" }} />
            <Field label="Name" name="name" value={topic} required />
            <Field label="Client address" name="host" value="*" required />
          </div>
          <fieldset>
            <legend>Operations</legend>
            {OPERATIONS.map((each) => <Check key={each} label={label(each)} name={each} on={each === "read"} />)}
          </fieldset>
          <p class="faint">Once a resource has any ACL, it is closed to the users that no ACL allows.</p>
        </Dialog>
      )}
      {removed !== null && (
        <Dialog title="Remove ACL" action="Remove" danger close={() => setRemoved(null)} run={() => change([], [removed])}>
          <p><Text value={removed.principal} />: {removed.permission} {label(removed.operation)} on {resourceOf(removed)}</p>
          <p>Removing the last ACL of a resource opens it to all users.</p>
        </Dialog>
      )}
    </>
  );
}

const RATES = { producerByteRate: "Produce (bytes/s)", consumerByteRate: "Consume (bytes/s)", requestPercentage: "Request time (% of a thread)" };
const RATE_KEYS = Object.keys(RATES) as (keyof typeof RATES)[];
/** The name of the default entity in Kafka's tools. */
const DEFAULT = "<default>";

const entity = (name: string | undefined) => (name ? <Text value={name} /> : <span class="faint">{name === "" ? DEFAULT : "any"}</span>);
const byteRate = (rate: number | undefined) => (rate === undefined ? "–" : bytes(rate) + "/s");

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
        throw new InputError(`${RATES[key]} must be a number.`);
      }
    }
    await topicApi.putQuota(quota);
    setEpoch(epoch + 1);
  };
  const columns: Column<ClientQuota>[] = [
    { title: "User", sort: "user", kind: "name", cell: (each) => entity(each.user) },
    { title: "Client ID", sort: "client", kind: "name", cell: (each) => entity(each.client) },
    { title: "Produce", sort: "producerByteRate", kind: "number", cell: (each) => byteRate(each.producerByteRate) },
    { title: "Consume", sort: "consumerByteRate", kind: "number", cell: (each) => byteRate(each.consumerByteRate) },
    { title: "Request time", sort: "requestPercentage", kind: "number", cell: (each) => (each.requestPercentage === undefined ? "–" : each.requestPercentage + "%") },
    { title: "", cell: (each) => <div class="buttons"><button type="button" onClick={() => setEdited(each)}>Edit…</button></div> },
  ];
  return (
    <>
      <PolledList noun="quota" read={topicApi.quotas} epoch={epoch} columns={columns} keyOf={(each) => JSON.stringify([each.user, each.client])} empty="No quotas. Kafka clients are not throttled.">
        <button type="button" onClick={() => setEdited({})}>Set quota…</button>
      </PolledList>
      {edited !== null && (
        <Dialog title="Set quota" action="Save" close={() => setEdited(null)} run={save}>
          {isNew ? (
            <div class="pairs">
              <Field label="User" name="user" placeholder="any" suggestions={[DEFAULT]} />
              <Field label="Client ID" name="client" placeholder="any" suggestions={[DEFAULT]} />
            </div>
          ) : (
            <p>User {entity(edited.user)}, client ID {entity(edited.client)}</p>
          )}
          {RATE_KEYS.map((key) => <Field key={key} label={RATES[key]} name={key} value={edited[key]} placeholder="not set" />)}
          <p class="faint">These replace the current limits, and apply per node in all namespaces. Clear all three to remove the quota.</p>
        </Dialog>
      )}
    </>
  );
}
