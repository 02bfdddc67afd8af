import { useState } from "preact/hooks";
import { api } from "./api";
import { Dialog } from "./dialog";
import { dateTime } from "./format";
import { Field, textOf } from "./forms";
import { t, tx } from "./i18n";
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
    onResult(t("Access key created."), secret === undefined ? undefined : { what: t("Secret of {id}.", { id: plainText(id) }), secret });
  };
  const revoke = async () => {
    await api.deleteAccessKey(revoking);
    onResult(t("Access key revoked."));
  };
  return (
    <section aria-label={t("Access keys")}>
      <div class="title">
        <h2>{t("Access keys")}<small>{t("for RocketMQ clients")}</small></h2>
        <button type="button" onClick={() => setAdding(true)}>{t("New access key…")}</button>
      </div>
      {keys === null ? null : keys.length === 0 ? (
        <p class="panel notice">{t("No access keys.")}</p>
      ) : (
        <div class="panel">
          <table class="stacks">
            <tbody>
              {keys.map(({ id, changedMs }) => (
                <tr key={id}>
                  <th scope="row" class="name"><Text value={id} /></th>
                  <td>{t("secret set {time}", { time: dateTime(changedMs) })}</td>
                  <td class="number">
                    <button type="button" class="danger" aria-label={t("Revoke access key {id}", { id: plainText(id) })} onClick={() => setRevoking(id)}>{t("Revoke…")}</button>
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {isAdding && (
        <Dialog title={t("New access key")} action={t("Create")} close={() => setAdding(false)} run={add}>
          <Field label={t("Access key")} name="id" required note={t("Unique in the cluster.")} />
          <Field label={t("Secret")} name="secret" type="password" placeholder={t("generated")} note={t("The secret of an existing key, or empty to generate one, which is shown once.")} />
        </Dialog>
      )}
      {revoking !== "" && (
        <Dialog title={t("Revoke access key")} action={t("Revoke")} danger close={() => setRevoking("")} run={revoke}>
          <p>{tx("Clients that use the access key {revoking} are rejected from now on.", { revoking: <Text value={revoking} /> })}</p>
        </Dialog>
      )}
    </section>
  );
}
