import { useState } from "preact/hooks";
import { unchanged } from "../api/errors";
import { type KvStore, kvApi } from "../api/kv";
import type { KvKey } from "../api/schema";
import { Dialog, InputError } from "../dialog";
import { bytes } from "../format";
import { Field, editedTextOf, textOf } from "../forms";
import { link, linkBack } from "../hash-router";
import { t, tx } from "../i18n";
import { useLive } from "../live";
import { Facts, ResourceHeading } from "../page-parts";
import { PayloadViewer } from "../payload-viewer";
import { usePolled } from "../polling";
import { Text } from "../text";

const POLL_INTERVAL_MS = 2_000;
const EDITOR_ROWS = 14;

export function leaseTitle(store: KvStore): string {
  return store === "etcd" ? t("Lease") : t("Session");
}

/** Shows one key. An edit fails if the key has changed since its dialog opened. */
export function KeyPage({ store, name }: { store: KvStore; name: string }) {
  const { canWrite } = useLive();
  const [epoch, setEpoch] = useState(0);
  const [edited, setEdited] = useState<KvKey | null>(null);
  const [deleted, setDeleted] = useState<KvKey | null>(null);
  const { value: entry, notFound, problem } = usePolled(name, () => kvApi.key(store, name), epoch, POLL_INTERVAL_MS);
  const save = async (old: KvKey, fields: FormData) => {
    const value = editedTextOf(fields, "value", old.value);
    if (value === old.value) {
      throw unchanged();
    }
    await kvApi.update(store, old, value);
    setEpoch((n) => n + 1);
  };
  const remove = async (old: KvKey) => {
    await kvApi.remove(store, old);
    location.hash = linkBack(store, "keys");
  };
  return (
    <>
      <ResourceHeading name={name} up={linkBack(store, "keys")} upLabel={t("list|Keys")}>
        {canWrite && !notFound && entry?.encoding === "utf8" && <button type="button" onClick={() => setEdited(entry)}>{t("Edit…")}</button>}
        {canWrite && !notFound && entry !== null && <button type="button" class="danger" onClick={() => setDeleted(entry)}>{t("Delete…")}</button>}
      </ResourceHeading>
      {deleted !== null && (
        <Dialog title={t("Delete key")} action={t("Delete")} danger close={() => setDeleted(null)} run={() => remove(deleted)}>
          <p>{tx("This deletes {name}.", { name: <Text value={name} /> })} {t("If it is a lock, another client can take it.")}</p>
        </Dialog>
      )}
      {edited !== null && (
        <Dialog title={t("Edit value")} action={t("Save")} wide close={() => setEdited(null)} run={(fields) => save(edited, fields)}>
          <Field label={t("Value")} name="value" value={edited.value} rows={EDITOR_ROWS} />
        </Dialog>
      )}
      {notFound || problem !== "" ? (
        <p class="panel notice">{notFound ? t("This key does not exist.") : problem}</p>
      ) : (
        entry !== null && (
          <section>
            <Facts values={{ [t("Size")]: bytes(entry.bytes), [t("Revision")]: entry.modRevision, [t("Version")]: entry.version, [leaseTitle(store)]: entry.lease ?? "–" }} />
            <PayloadViewer title={t("Value")} value={entry.value} encoding={entry.encoding} />
          </section>
        )
      )}
    </>
  );
}

export function NewKey({ store, close }: { store: KvStore; close: () => void }) {
  const create = async (fields: FormData) => {
    const key = textOf(fields, "key");
    if (store === "consul" && key.startsWith("/")) {
      throw new InputError(t("A Consul key must not start with a slash, because clients remove it."));
    }
    await kvApi.create(store, key, textOf(fields, "value"));
    location.hash = link(store, "keys", key);
  };
  return (
    <Dialog title={t("New key")} action={t("Create")} wide close={close} run={create}>
      <Field label={t("Key")} name="key" required note={t("UTF-8 text, in which \\xNN stands for one byte.")} />
      <Field label={t("Value")} name="value" rows={EDITOR_ROWS} />
    </Dialog>
  );
}
