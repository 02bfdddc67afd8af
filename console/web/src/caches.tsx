import { useState } from "preact/hooks";
import { api, type CacheKey } from "./api";
import { CoordinationList } from "./coordination-list";
import { Dialog } from "./dialog";
import { ago, count, pluralize } from "./format";
import { link } from "./hash-router";
import { fromNode, t } from "./i18n";
import { indented } from "./json";
import { live } from "./live";
import { usePolled } from "./polling";
import { Payload, plainText, Text } from "./text";

const SHOWN_CHARACTERS = 64_000;
const STATUS_CLASSES: Record<CacheKey["state"], string> = { CACHED: "ok", LOADING: "warn", EXPIRED: "off" };

export function Caches() {
  return (
    <CoordinationList
      total={(n) => pluralize(n, "cache")}
      search={t("Find a cache")}
      noMatch={t("No cache matches the search.")}
      none={t("No caches.")}
      columns={[{ title: t("Cache"), sort: "name" }, { title: t("Keys, including expired ones"), sort: "keys", number: true }]}
      read={api.caches}
      row={({ name, keys }) => (
        <tr key={name}>
          <th scope="row" class="name">
            {live.canWrite ? (
              <a data-row class="row" href={link("coordination", "caches", name)}>
                <Text value={name} />
              </a>
            ) : (
              <Text value={name} />
            )}
          </th>
          <td class="number" data-label={t("keys")}>{count(keys)}</td>
        </tr>
      )}
    />
  );
}

/** Lists the keys of a cache. */
export function Cache({ name }: { name: string }) {
  const [opened, setOpened] = useState<string | null>(null);
  return (
    <>
      <h2>
        <Text value={name} />
      </h2>
      <CoordinationList
        total={(n) => pluralize(n, "key")}
        search={t("Find a key")}
        noMatch={t("No key matches the search.")}
        none={t("No keys.")}
        columns={[{ title: t("Key"), sort: "key" }, { title: t("State") }, { title: t("Expires in"), number: true }]}
        read={(query) => api.cacheKeys(name, query)}
        row={({ key, state, expiresAtMs }) => (
          <tr key={key}>
            <th scope="row" class="name">
              <button data-row type="button" class="row" onClick={() => setOpened(key)}>
                <Text value={key} />
              </button>
            </th>
            <td>
              <span class={"status " + STATUS_CLASSES[state]}>{fromNode(state.toLowerCase())}</span>
            </td>
            <td class="number" data-label={t("expires in")}>{state === "EXPIRED" ? "–" : ago(expiresAtMs - Date.now())}</td>
          </tr>
        )}
      />
      {opened !== null && <CachedValue cache={name} cacheKey={opened} close={() => setOpened(null)} />}
    </>
  );
}

function CachedValue({ cache, cacheKey, close }: { cache: string; cacheKey: string; close: () => void }) {
  const { value: cached, notFound, problem } = usePolled(cacheKey, () => api.cachedValue(cache, cacheKey), 0);
  const invalidate = async () => {
    await api.removeCacheKey(cache, cacheKey);
  };
  return (
    <Dialog title={plainText(cacheKey)} action={t("Invalidate")} danger run={invalidate} close={close}>
      {cached === null ? (
        <p>{notFound ? t("No value is cached.") : problem}</p>
      ) : cached.value === null ? (
        <p>{t("The absence of a value is cached.")}</p>
      ) : (
        <Payload value={indented(cached.value) ?? cached.value} max={SHOWN_CHARACTERS} />
      )}
    </Dialog>
  );
}
