import { call, download, items, type ListQuery, listQuery, name, type Page } from "./call";
import type * as schema from "./schema";

export type DocumentId = Pick<schema.DocumentVersion, "group" | "name">;

const path = (id: DocumentId) => `documents/${name(id.group)}/${name(id.name)}`;

export const documentApi = {
  list: (query: ListQuery) => call<Page<schema.DocumentVersion>>("GET", "documents?" + listQuery(query)),
  namespaces: () => items<schema.DocumentNamespace>("document-namespaces"),
  history: (id: DocumentId) => items<schema.DocumentVersion>(path(id) + "/versions"),
  version: (version: schema.DocumentVersion) => call<schema.DocumentVersion>("GET", `${path(version)}/versions/${version.revision}`),
  diff: (to: schema.DocumentVersion, from?: number) =>
    call<schema.DocumentDiff>("GET", `${path(to)}/versions/${to.revision}/diff${from === undefined ? "" : "?from=" + from}`),
  clients: (id: DocumentId, query: ListQuery) => call<Required<schema.DocumentClients>>("GET", `${path(id)}/clients?${listQuery(query)}`),
  preview: (id: DocumentId, draft: schema.DocumentDraft) => call<schema.DocumentPreview>("POST", path(id) + "/preview", draft),
  /** Publishes a draft whose preview the user has accepted. */
  publish: (id: DocumentId, draft: schema.DocumentDraft, ifRevision: number) => call<void>("PUT", `${path(id)}?skipCheck=true&ifRevision=${ifRevision}`, draft),
  remove: (id: DocumentId, ifRevision: number) => call<void>("DELETE", `${path(id)}?ifRevision=${ifRevision}`),
  rollBack: (to: schema.DocumentVersion, ifRevision: number) => call<void>("POST", `${path(to)}/versions/${to.revision}?ifRevision=${ifRevision}`),
  promote: (version: schema.DocumentVersion, mainRevision: number) =>
    call<void>("POST", `${path(version)}/gray/${name(version.gray!.name)}/promote?ifRevision=${Math.max(version.revision, mainRevision)}`),
  endGray: (version: schema.DocumentVersion) => call<void>("DELETE", `${path(version)}/gray/${name(version.gray!.name)}?ifRevision=${version.revision}`),
  exportZip: (group: string) => download("document-archive?group=" + name(group)),
  importZip: (zip: File, onConflict: string, skipCheck: boolean, dryRun: boolean) =>
    call<schema.ImportedDocuments>("POST", `document-archive?onConflict=${onConflict}&skipCheck=${skipCheck}&dryRun=${dryRun}`, zip),
};
