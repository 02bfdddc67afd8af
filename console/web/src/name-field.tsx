import { useState } from "preact/hooks";
import { api, type Page } from "./api";
import { Field } from "./forms";
import { FIRST_PAGE } from "./paging";
import { usePolled } from "./polling";

/** A field for the name of a queue or an exchange. It suggests those that contain the input. */
export function NameField({ label, name, vhost, kind }: { label: string; name: string; vhost: string; kind: string }) {
  const [typed, setTyped] = useState("");
  const read = kind === "queue" ? api.queues : api.exchanges;
  const { value } = usePolled<Page<{ name: string }>>(JSON.stringify([kind, typed]), () => read(vhost, { ...FIRST_PAGE, name: typed }), 0);
  return <Field label={label} name={name} required suggestions={(value?.items ?? []).map((each) => each.name).filter((each) => each !== "")} onInput={setTyped} />;
}
