import { useState } from "preact/hooks";
import { api, type Instance } from "./api";
import { requireUnchanged } from "./api/call";
import { Dialog } from "./dialog";
import { count } from "./format";
import { Field, textOf } from "./forms";
import { t, tx } from "./i18n";
import { live } from "./live";
import { Text } from "./text";

const OUT = "OUT_OF_SERVICE";
/** The registry's weight for a Nacos weight of 1. */
export const NACOS_WEIGHT_SCALE = 100;
const MAX_WEIGHT = 10_000;

/** Returns the weights on the scale of the instance's own protocol. */
export function weightsOf({ nacos, weight, ownWeight }: Instance) {
  const scale = nacos ? NACOS_WEIGHT_SCALE : 1;
  return { scale, weight: nacos?.weight ?? weight, ownWeight: nacos && weight === ownWeight ? nacos.weight : ownWeight / scale };
}

/** An operator's actions on an instance. */
export function InstanceActions({ namespace, instance }: { namespace: string; instance: Instance }) {
  const [openDialog, setOpenDialog] = useState<"" | "out" | "back" | "weight" | "remove">("");
  const [seenWeight, setSeenWeight] = useState(instance.weight);
  if (!live.canWrite) {
    return null;
  }
  const close = () => setOpenDialog("");
  const openWeight = () => {
    setSeenWeight(instance.weight);
    setOpenDialog("weight");
  };
  const { scale, ownWeight } = weightsOf(instance);
  const max = MAX_WEIGHT / scale;
  const id = <Text value={instance.instanceId} />;
  return (
    <>
      <div class="buttons">
        {instance.override === "" ? (
          <button type="button" onClick={() => setOpenDialog("out")}>
            {t("Take out of service…")}
          </button>
        ) : (
          <button type="button" onClick={() => setOpenDialog("back")}>
            {t("Clear status override…")}
          </button>
        )}
        <button type="button" onClick={openWeight}>
          {t("Change weight…")}
        </button>
        <button type="button" class="danger" onClick={() => setOpenDialog("remove")}>
          {t("Remove…")}
        </button>
      </div>
      {openDialog === "out" && (
        <Dialog
          title={t("Take instance out of service")}
          action={t("Take out of service")}
          danger
          close={close}
          run={async () => {
            await api.setStatus(namespace, instance, OUT);
          }}
        >
          <p>
            {tx("Clients stop calling {id}. It keeps running and stays registered, and is out of service until you clear the override.", { id })}
          </p>
        </Dialog>
      )}
      {openDialog === "back" && (
        <Dialog
          title={t("Clear status override")}
          action={t("Clear override")}
          close={close}
          run={async () => {
            await api.clearStatus(namespace, instance);
          }}
        >
          <p>{tx("{id} reports its own status again. If it sends heartbeats, the next one updates the status.", { id })}</p>
        </Dialog>
      )}
      {openDialog === "weight" && (
        <Dialog
          title={t("Change weight")}
          action={t("Change")}
          close={close}
          run={async (fields) => {
            const weight = textOf(fields, "weight").trim();
            requireUnchanged({ weight: seenWeight }, (await api.instances(namespace, instance.service)).find((each) => each.instanceId === instance.instanceId));
            await (weight === "" ? api.clearWeight(namespace, instance) : api.setWeight(namespace, instance, String(Math.round(Number(weight) * scale))));
          }}
        >
          <p>
            {tx("The share of traffic that {id} receives within its service: a weight of 50 gets half as much as 100. Only weighted load balancers use it.", { id })}
          </p>
          <Field
            label={t("Weight")}
            name="weight"
            type="number"
            min={0}
            max={max}
            step={1 / scale}
            value={instance.weight / scale}
            note={t("0 to {count}. Leave empty to restore the registered weight of {ownWeight}.", { count: count(max), ownWeight })}
          />
        </Dialog>
      )}
      {openDialog === "remove" && (
        <Dialog
          title={t("Remove instance")}
          action={t("Remove")}
          danger
          close={close}
          run={async () => {
            await api.removeInstance(namespace, instance);
          }}
        >
          <p>
            {tx("{id} will be removed from {service}, and clients stop calling it. If it is still running, it registers again with its next heartbeat. To prevent that, take it out of service instead.", { id, service: <Text value={instance.service} /> })}
          </p>
        </Dialog>
      )}
    </>
  );
}
