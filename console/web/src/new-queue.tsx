import { useState } from "preact/hooks";
import { link } from "./hash-router";
import { api } from "./api";
import { Dialog } from "./dialog";
import { argumentsOf, Check, Choice, Field, Settings, settingsOf, textOf } from "./forms";
import { plainText } from "./text";

const TYPES = { classic: "classic", quorum: "quorum: counts failed deliveries", stream: "stream: keeps consumed messages" };

interface Props {
  vhost: string;
  onResult: (what: string) => void;
  close: () => void;
}

export function NewQueue({ vhost, onResult, close }: Props) {
  const [type, setType] = useState("classic");
  const run = async (fields: FormData) => {
    const name = textOf(fields, "name");
    const { changed } = await api.createQueue(vhost, name, {
      durable: type !== "classic" || fields.has("durable"),
      autoDelete: fields.has("autoDelete"),
      arguments: { ...argumentsOf(settingsOf(fields)), ...(type === "classic" ? {} : { "x-queue-type": type }) },
    });
    if (changed === false) {
      onResult(`The queue ${plainText(name)} already exists with these settings.`);
    } else {
      location.hash = link("queues", vhost, name);
    }
  };
  return (
    <Dialog title="New queue" action="Create" close={close} run={run}>
      <Field label="Name" name="name" required />
      <Choice label="Type" name="type" value={type} choices={TYPES} onChoice={setType} />
      {type === "classic" && (
        <>
          <Check label="Durable: survives a restart" name="durable" on />
          <Check label="Auto-delete: deleted when its last consumer leaves" name="autoDelete" />
        </>
      )}
      <details>
        <summary>Limits and dead-lettering</summary>
        <Settings of={{}} />
      </details>
    </Dialog>
  );
}
