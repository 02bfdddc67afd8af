import { useState } from "preact/hooks";
import { link } from "./hash-router";
import { api, hasChanged } from "./api";
import { Dialog } from "./dialog";
import { argumentsOf, Check, Choice, Field, Settings, settingsOf, textOf } from "./forms";
import { t } from "./i18n";
import { plainText } from "./text";

const TYPES = { classic: t("classic"), quorum: t("quorum: counts failed deliveries"), stream: t("stream: keeps consumed messages") };

interface Props {
  vhost: string;
  onResult: (what: string) => void;
  close: () => void;
}

export function NewQueue({ vhost, onResult, close }: Props) {
  const [type, setType] = useState("classic");
  const run = async (fields: FormData) => {
    const name = textOf(fields, "name");
    const declaration = {
      durable: type !== "classic" || fields.has("durable"),
      autoDelete: fields.has("autoDelete"),
      arguments: { ...argumentsOf(settingsOf(fields)), ...(type === "classic" ? {} : { "x-queue-type": type }) },
    };
    if (!(await hasChanged(api.createQueue(vhost, name, declaration)))) {
      onResult(t("The queue {name} already exists with these settings.", { name: plainText(name) }));
    } else {
      location.hash = link("queues", vhost, name);
    }
  };
  return (
    <Dialog title={t("New queue")} action={t("Create")} close={close} run={run}>
      <Field label={t("Name")} name="name" required />
      <Choice label={t("Type")} name="type" value={type} choices={TYPES} onChoice={setType} />
      {type === "classic" && (
        <>
          <Check label={t("Durable: survives a restart")} name="durable" on />
          <Check label={t("Auto-delete: deleted when its last consumer leaves")} name="autoDelete" />
        </>
      )}
      <details>
        <summary>{t("Limits and dead-lettering")}</summary>
        <Settings of={{}} />
      </details>
    </Dialog>
  );
}
