import { useState } from "preact/hooks";
import { api, type Instance } from "./api";
import { Dialog } from "./dialog";
import { count } from "./format";
import { Field, textOf } from "./forms";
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
  if (!live.canWrite) {
    return null;
  }
  const close = () => setOpenDialog("");
  const { scale, ownWeight } = weightsOf(instance);
  const max = MAX_WEIGHT / scale;
  const id = <Text value={instance.instanceId} />;
  return (
    <>
      <div class="buttons">
        {instance.override === "" ? (
          <button type="button" onClick={() => setOpenDialog("out")}>
            Take out of service…
          </button>
        ) : (
          <button type="button" onClick={() => setOpenDialog("back")}>
            Clear status override…
          </button>
        )}
        <button type="button" onClick={() => setOpenDialog("weight")}>
          Change weight…
        </button>
        <button type="button" class="danger" onClick={() => setOpenDialog("remove")}>
          Remove…
        </button>
      </div>
      {openDialog === "out" && (
        <Dialog
          title="Take instance out of service"
          action="Take out of service"
          danger
          close={close}
          run={async () => {
            await api.setStatus(namespace, instance, OUT);
          }}
        >
          <p>
            Clients stop calling {id}. It keeps running and stays registered, and is out of service until you clear the
            override.
          </p>
        </Dialog>
      )}
      {openDialog === "back" && (
        <Dialog
          title="Clear status override"
          action="Clear override"
          close={close}
          run={async () => {
            await api.clearStatus(namespace, instance);
          }}
        >
          <p>{id} reports its own status again. If it sends heartbeats, the next one updates the status.</p>
        </Dialog>
      )}
      {openDialog === "weight" && (
        <Dialog
          title="Change weight"
          action="Change"
          close={close}
          run={async (fields) => {
            const weight = textOf(fields, "weight").trim();
            await (weight === "" ? api.clearWeight(namespace, instance) : api.setWeight(namespace, instance, String(Math.round(Number(weight) * scale))));
          }}
        >
          <p>
            The share of traffic that {id} receives within its service: a weight of 50 gets half as much as 100. Only
            weighted load balancers use it.
          </p>
          <Field
            label="Weight"
            name="weight"
            type="number"
            min={0}
            max={max}
            step={1 / scale}
            value={instance.weight / scale}
            note={`0 to ${count(max)}. Leave empty to restore the registered weight of ${ownWeight}.`}
          />
        </Dialog>
      )}
      {openDialog === "remove" && (
        <Dialog
          title="Remove instance"
          action="Remove"
          danger
          close={close}
          run={async () => {
            await api.removeInstance(namespace, instance);
          }}
        >
          <p>
            {id} will be removed from <Text value={instance.service} />, and clients stop calling it. If it is still
            running, it registers again with its next heartbeat. To prevent that, take it out of service instead.
          </p>
        </Dialog>
      )}
    </>
  );
}
