import { useState } from "preact/hooks";
import { redisApi } from "../api/redis";
import type { RedisDatabase, RedisStatus } from "../api/schema";
import { Dialog } from "../dialog";
import { Choice, Field, textOf } from "../forms";
import { t } from "../i18n";

const MIB = 1 << 20;

const POLICIES: Record<RedisDatabase["eviction"], string> = {
  noeviction: t("noeviction: no keys"),
  "allkeys-lru": t("allkeys-lru: least recently used"),
  "allkeys-lfu": t("allkeys-lfu: least frequently used"),
  "allkeys-lrm": t("allkeys-lrm: least recently modified"),
  "allkeys-random": t("allkeys-random: any"),
  "volatile-lru": t("volatile-lru: least recently used with a TTL"),
  "volatile-lfu": t("volatile-lfu: least frequently used with a TTL"),
  "volatile-lrm": t("volatile-lrm: least recently modified with a TTL"),
  "volatile-random": t("volatile-random: any with a TTL"),
  "volatile-ttl": t("volatile-ttl: next to expire"),
};

export function EvictionDialog({ database, close }: { database: RedisDatabase; close: () => void }) {
  const [seen] = useState(database);
  const save = async (fields: FormData) => {
    await redisApi.setEviction(seen, textOf(fields, "eviction"));
  };
  return (
    <Dialog title={t("Eviction of database {number}", { number: database.number })} action={t("Save")} run={save} close={close}>
      <Choice label={t("Keys to evict at the memory limit")} name="eviction" value={database.eviction} choices={POLICIES} note={t("Every policy except noeviction can evict a lock.")} />
    </Dialog>
  );
}

export function MemoryLimitDialog({ status, close }: { status: RedisStatus; close: () => void }) {
  const [seen] = useState(status);
  const save = async (fields: FormData) => {
    await redisApi.setMemoryLimit(seen, Number(textOf(fields, "limit")) * MIB);
  };
  return (
    <Dialog title={t("Memory limit")} scope="" action={t("Save")} run={save} close={close}>
      <Field label={t("MiB for all namespaces")} name="limit" type="number" min={1} value={status.automaticLimit ? "" : String(Math.ceil(status.maxBytes / MIB))} note={t("Leave empty for the memory that other stored state leaves.")} />
    </Dialog>
  );
}
