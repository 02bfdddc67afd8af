import { useState } from "preact/hooks";
import { api, type Znode, type ZnodeData } from "./api";
import { unchanged } from "./api/errors";
import { Dialog } from "./dialog";
import { pluralize } from "./format";
import { Choice, Field } from "./forms";
import { link } from "./hash-router";
import { t } from "./i18n";
import { plainText } from "./text";

interface DialogProps {
  znode: Znode;
  close: () => void;
}

/** A dialog keeps the znode as it was when it opened, so that a later change fails its version check. */
export function ZnodeActions({ znode, exists, onClosed }: { znode: Znode; exists: boolean; onClosed: () => void }) {
  const [open, setOpen] = useState<{ Form: typeof EditZnode; znode: Znode } | null>(null);
  const close = () => {
    setOpen(null);
    onClosed();
  };
  return (
    <div>
      {exists && (
        <div class="buttons">
          <button type="button" onClick={() => setOpen({ Form: EditZnode, znode })}>
            {t("Edit data…")}
          </button>
          {znode.session === undefined && (
            <button type="button" onClick={() => setOpen({ Form: NewZnode, znode })}>
              {t("New child…")}
            </button>
          )}
          {znode.path !== "/" && (
            <button type="button" class="danger" onClick={() => setOpen({ Form: DeleteZnode, znode })}>
              {t("Delete…")}
            </button>
          )}
        </div>
      )}
      {open !== null && <open.Form znode={open.znode} close={close} />}
    </div>
  );
}

function DataFields({ data, isBase64 }: { data: string; isBase64: boolean }) {
  return (
    <>
      <Field label={t("Data")} name="data" value={data} rows={12} />
      <Choice label={t("Encoding of this field")} name="encoding" value={isBase64 ? "base64" : "text"} choices={{ text: t("Text"), base64: "Base64" }} />
    </>
  );
}

function dataOf(fields: FormData): ZnodeData {
  const data = fields.get("data") as string;
  return fields.get("encoding") === "base64" ? { base64: data.replace(/\s/g, "") } : { text: data };
}

/** A text area would change carriage returns and hide other control characters. */
function base64Of({ text = "", base64 }: Znode): string | undefined {
  return /(?![\n\t])\p{Cc}/u.test(text) ? btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("")) : base64;
}

function EditZnode({ znode, close }: DialogProps) {
  const base64 = base64Of(znode);
  const save = async (fields: FormData) => {
    const data = dataOf(fields);
    if (JSON.stringify(data) === JSON.stringify(base64 === undefined ? { text: znode.text } : { base64 })) {
      throw unchanged();
    }
    await api.setZnode(znode, data);
  };
  return (
    <Dialog title={t("Edit {path}", { path: plainText(znode.path) })} action={t("Save")} run={save} close={close}>
      <DataFields data={base64 ?? znode.text ?? ""} isBase64={base64 !== undefined} />
      <p class="faint">{t("Saves only if the znode is still at version {version}.", { version: znode.version })}</p>
    </Dialog>
  );
}

function NewZnode({ znode, close }: DialogProps) {
  const create = async (fields: FormData) => {
    const path = `${znode.path === "/" ? "" : znode.path}/${fields.get("name") as string}`;
    await api.createZnode(path, dataOf(fields));
    location.hash = link("coordination", "znodes", path);
  };
  return (
    <Dialog title={t("New child of {path}", { path: plainText(znode.path) })} action={t("Create")} run={create} close={close}>
      <Field label={t("Name")} name="name" required note={t("The znode is persistent, and its ACL is open to all.")} />
      <DataFields data="" isBase64={false} />
    </Dialog>
  );
}

function DeleteZnode({ znode, close }: DialogProps) {
  const { path, children } = znode;
  const remove = async () => {
    await api.deleteZnode(znode, children > 0);
    location.hash = link("coordination", "znodes", path.slice(0, path.lastIndexOf("/")));
  };
  return (
    <Dialog title={t("Delete {path}?", { path: plainText(path) })} action={children > 0 ? t("Delete subtree") : t("Delete")} danger run={remove} close={close}>
      <p>
        {children > 0 && t("This also deletes its {children} and all their descendants.", { children: pluralize(children, "child", "children") })}{" "}
        {t("The deletion cannot be undone.")}
      </p>
    </Dialog>
  );
}
