import { useState } from "preact/hooks";
import { type KvStore, kvApi } from "../api/kv";
import type { KvKey, KvLease } from "../api/schema";
import { RowLink } from "../data-table";
import { bytes, count } from "../format";
import { link, linkBack } from "../hash-router";
import { t, tx, verbatim } from "../i18n";
import { useLive } from "../live";
import { CursorList, PayloadStart } from "../mqtt-jms/parts";
import { Tabs } from "../page-parts";
import { Text } from "../text";
import { KeyPage, NewKey, leaseTitle } from "./key";

/** A page with the paths `keys`, `keys/KEY` and `leases`. */
export function KvPage({ store, names: [tab, key] }: { store: KvStore; names: string[] }) {
  const { canWrite } = useLive();
  const [isCreating, setCreating] = useState(false);
  // Only operators may read keys.
  const current = tab === "leases" || !canWrite ? "leases" : "keys";
  if (key) {
    return <KeyPage key={key} store={store} name={key} />;
  }
  return (
    <>
      <div class="title">
        <h1>{verbatim(store === "etcd" ? "etcd" : "Consul")}</h1>
        {canWrite && <button type="button" onClick={() => setCreating(true)}>{t("New key…")}</button>}
      </div>
      {isCreating && <NewKey store={store} close={() => setCreating(false)} />}
      <Tabs titles={{ ...(canWrite && { keys: t("list|Keys") }), leases: store === "etcd" ? t("Leases") : t("Sessions") }} current={current} href={(each) => linkBack(store, each)} />
      {current === "leases" ? <Leases store={store} /> : <Keys store={store} />}
    </>
  );
}

const DELETION = {
  button: (name: string) => t("Delete {name}", { name }),
  done: (name: string) => t("{name} was deleted.", { name }),
};

function Keys({ store }: { store: KvStore }) {
  return (
    <CursorList<KvKey>
      empty={t("No keys. Clients can connect if {setting} is set.", { setting: store + verbatim(".enabled") })}
      texts={{ ...DELETION, title: t("Delete key"), question: (name) => tx("This deletes {name}.", { name }) }}
      search={{ label: t("Find by start of key"), noMatch: t("No key starts with this text.") }}
      read={(cursor, prefix) => kvApi.keys(store, cursor, prefix)}
      nameOf={(each) => each.key}
      warning={t("If it is a lock, another client can take it.")}
      remove={(each) => kvApi.remove(store, each)}
      columns={[
        { title: t("Key"), kind: "name", cell: ({ key }) => <RowLink href={link(store, "keys", key)} name={key} /> },
        { title: t("Value"), kind: "name", cell: (each) => <PayloadStart of={{ ...each, payload: each.value.replace(/\r?\n */g, " ") }} /> },
        { title: t("Size"), kind: "number", cell: (each) => bytes(each.bytes) },
        { title: t("Revision"), kind: "number", cell: (each) => each.modRevision },
        { title: leaseTitle(store), cell: (each) => each.lease },
      ]}
    />
  );
}

function Leases({ store }: { store: KvStore }) {
  return (
    <CursorList<KvLease>
      empty={store === "etcd" ? t("No leases.") : t("No sessions.")}
      texts={{ ...DELETION, title: store === "etcd" ? t("Delete lease") : t("Delete session"), question: (name) => tx("This deletes {name}.", { name }) }}
      read={(cursor) => kvApi.leases(store, cursor)}
      nameOf={(each) => each.id}
      warning={t("Its keys are deleted or released, and its client loses its locks.")}
      remove={(each) => kvApi.revoke(store, each.id)}
      columns={[
        { title: leaseTitle(store), cell: (each) => each.id },
        { title: t("First key"), kind: "name", cell: (each) => <Text value={each.firstKey ?? ""} /> },
        { title: t("Keys"), kind: "number", cell: (each) => count(each.keys) },
        { title: "TTL", kind: "number", cell: ({ ttlMs }) => (ttlMs === 0 ? t("expiry|never") : `${count(ttlMs / 1_000)} s`) },
      ]}
    />
  );
}
