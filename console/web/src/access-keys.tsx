import { useState } from "preact/hooks";
import { api } from "./api";
import { Dialog } from "./dialog";
import { dateTime } from "./format";
import { Field, textOf } from "./forms";
import { usePolled } from "./polling";
import { plainText, Text } from "./text";

const POLL_INTERVAL_MS = 5_000;

interface Props {
  user: string;
  epoch: number;
  onResult: (status: string, shown?: { what: string; secret: string }) => void;
}

/** Lists, creates and revokes the access keys of a user. */
export function AccessKeys({ user, epoch, onResult }: Props) {
  const { value: keys } = usePolled("access keys " + user, () => api.accessKeys(user), epoch, POLL_INTERVAL_MS);
  const [isAdding, setAdding] = useState(false);
  const [revoking, setRevoking] = useState("");
  const add = async (fields: FormData) => {
    const { id, secret } = await api.addAccessKey(user, textOf(fields, "id"), textOf(fields, "secret"));
    onResult("Access key created.", secret === undefined ? undefined : { what: `Secret of ${plainText(id)}.`, secret });
  };
  const revoke = async () => {
    await api.deleteAccessKey(revoking);
    onResult("Access key revoked.");
  };
  return (
    <section aria-label="Access keys">
      <div class="title">
        <h2>Access keys<small>for RocketMQ clients</small></h2>
        <button type="button" onClick={() => setAdding(true)}>New access key…</button>
      </div>
      {keys === null ? null : keys.length === 0 ? (
        <p class="panel notice">No access keys.</p>
      ) : (
        <div class="panel">
          <table class="stacks">
            <tbody>
              {keys.map(({ id, changedMs }) => (
                <tr key={id}>
                  <th scope="row" class="name"><Text value={id} /></th>
                  <td>secret set {dateTime(changedMs)}</td>
                  <td class="number">
                    <button type="button" class="danger" aria-label={`Revoke access key ${plainText(id)}`} onClick={() => setRevoking(id)}>Revoke…</button>
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {isAdding && (
        <Dialog title="New access key" action="Create" close={() => setAdding(false)} run={add}>
          <Field label="Access key" name="id" required note="Unique in the cluster." />
          <Field label="Secret" name="secret" type="password" placeholder="generated" note="The secret of an existing key, or empty to generate one, which is shown once." />
        </Dialog>
      )}
      {revoking !== "" && (
        <Dialog title="Revoke access key" action="Revoke" danger close={() => setRevoking("")} run={revoke}>
          <p>Clients that use the access key <Text value={revoking} /> are rejected from now on.</p>
        </Dialog>
      )}
    </section>
  );
}
