import { useState } from "preact/hooks";
import { AccessKeys } from "./access-keys";
import { link, linkBack } from "./hash-router";
import { api, type Permission, type User as UserInfo } from "./api";
import { Dialog } from "./dialog";
import { Choice, Field, textOf, NewPassword, newPasswordOf, splitCommas } from "./forms";
import { dateTime, pluralize } from "./format";
import { HomeField } from "./home-field";
import { fromNode, t, tx, verbatim } from "./i18n";
import { usePolled } from "./polling";
import { live } from "./live";
import { DEFAULT_VHOST } from "./paging";
import { plainText, Text } from "./text";
import { StatusMessage } from "./status-message";

const POLL_INTERVAL_MS = 3_000;
const ALL = ".*";

const ROLES = {
  ADMIN: t("admin: full access"),
  OPERATOR: t("operator: full access except users"),
  VIEWER: t("viewer: read access except users and secrets"),
  MONITOR: t("monitor: status and metrics only"),
  SERVICE: t("service: registers applications"),
  CLIENT: t("client: queues only"),
};

/** A secret that is shown only once, because the node does not store it. */
interface Secret {
  what: string;
  secret: string;
}

function OneTimeSecret({ value }: { value: Secret | null }) {
  return value === null ? null : (
    <div class="panel notice told" role="status">
      <p>{t("{what} Copy it now: it will not be shown again.", { what: value.what })}</p>
      <pre tabIndex={0}>{value.secret}</pre>
    </div>
  );
}

export function Users() {
  const [changes, setChanges] = useState(0);
  const { value: users } = usePolled("users", api.users, changes, POLL_INTERVAL_MS);
  const { value: permissions } = usePolled("permissions", api.permissions, changes, POLL_INTERVAL_MS);
  const [adding, setAdding] = useState(false);
  const [statusText, setStatusText] = useState("");
  const [secret, setSecret] = useState<Secret | null>(null);
  const isFirst = users !== null && users.length === 0;
  const add = async (fields: FormData) => {
    const name = textOf(fields, "name");
    const password = newPasswordOf(fields);
    const created = await api.addUser(name, {
      role: isFirst ? "ADMIN" : textOf(fields, "role"),
      ...(password === "" ? {} : { password }),
      ...(textOf(fields, "namespaces") === "" ? {} : { namespaces: splitCommas(textOf(fields, "namespaces")) }),
      ...(textOf(fields, "home") === "" ? {} : { home: textOf(fields, "home") }),
    });
    setChanges((n) => n + 1);
    if (created.first) {
      // The node now requires authentication, also from this console.
      await live.signIn(name, password);
    }
    setStatusText(t("The user {name} was created.", { name: plainText(name) }));
    setSecret(created.password === undefined ? null : { what: t("Password for {name}.", { name: plainText(name) }), secret: created.password });
  };
  return (
    <>
      <div class="title">
        <p>{t("Users, with their roles and permissions.")}</p>
        <button type="button" onClick={() => setAdding(true)}>
          {t("New user…")}
        </button>
      </div>
      <StatusMessage text={statusText} />
      <OneTimeSecret value={secret} />
      {users === null ? null : isFirst ? (
        <p class="panel notice">
          {t("No users exist, so any client on this machine has access. The first user is an admin. Once it exists, all clients must authenticate, including applications.")}
        </p>
      ) : (
        <div class="panel scroll">
          <table class="stacks">
            <thead>
              <tr>
                <th scope="col">{t("User")}</th>
                <th scope="col">{t("Role")}</th>
                <th scope="col">{t("Namespaces")}</th>
                <th scope="col">{t("Home")}</th>
                <th scope="col">{t("Virtual hosts")}</th>
                <th scope="col" class="number">{t("Tokens")}</th>
              </tr>
            </thead>
            <tbody>
              {users.map((each) => (
                <tr key={each.name}>
                  <th scope="row" class="name">
                    <a class="row" href={link("admin", "users", each.name)}>
                      <Text value={each.name} />
                    </a>
                  </th>
                  <td>{fromNode(each.role.toLowerCase())}</td>
                  <td class="name">{each.namespaces.length === 0 ? <span class="faint">{t("all")}</span> : <Text value={each.namespaces.join(", ")} />}</td>
                  <td class="name" data-label={t("home")}>
                    <Text value={each.home} />
                  </td>
                  <td class="name">
                    <Text
                      value={
                        permissions
                          ?.filter((one) => one.user === each.name)
                          .map((one) => one.vhost)
                          .join(", ") || t("none")
                      }
                    />
                  </td>
                  <td class="number" data-label={t("tokens")}>
                    {each.tokens.length}
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {adding && (
        <Dialog title={t("New user")} action={t("Create")} close={() => setAdding(false)} run={add}>
          <Field label={t("Name")} name="name" required />
          {!isFirst && <Choice label={t("Role")} name="role" value="CLIENT" choices={ROLES} />}
          {isFirst ? <NewPassword /> : <Field label={t("Password")} name="password" type="password" placeholder={t("generated")} note={t("Leave empty to generate a password, which is shown once.")} />}
          {!isFirst && <Field label={t("Restrict to namespaces")} name="namespaces" placeholder={t("all")} note={t("Comma-separated.")} />}
          {!isFirst && <HomeField note={t("The namespace in which the user's clients work.")} />}
          {isFirst && <p class="faint">{t("The first user is an admin. You will be signed in as this user.")}</p>}
        </Dialog>
      )}
    </>
  );
}

type OpenDialog = "" | "change" | "password" | "delete" | "token" | Permission | { token: string } | { revoke: Permission };

/** Shows a user's role, permissions and tokens. */
export function User({ name }: { name: string }) {
  const [changes, setChanges] = useState(0);
  const { value: users } = usePolled("users", api.users, changes, POLL_INTERVAL_MS);
  const { value: permissions } = usePolled("permissions", api.permissions, changes, POLL_INTERVAL_MS);
  const { value: vhosts } = usePolled("vhosts", api.vhosts, changes, POLL_INTERVAL_MS);
  const [openDialog, setOpenDialog] = useState<OpenDialog>("");
  const [statusText, setStatusText] = useState("");
  const [secret, setSecret] = useState<Secret | null>(null);
  const user = users?.find((each) => each.name === name);
  const close = () => setOpenDialog("");
  const onResult = (what: string, shown: Secret | null = null) => {
    setStatusText(what);
    setSecret(shown);
    setChanges((n) => n + 1);
  };
  if (users === null) {
    return null;
  }
  if (user === undefined) {
    return <p class="panel notice">{t("This user does not exist.")}</p>;
  }
  const summary = { role: fromNode(user.role.toLowerCase()), home: <Text value={user.home} />, time: dateTime(user.createdMs) };
  const own = permissions?.filter((each) => each.user === name) ?? [];
  const without = vhosts?.filter((vhost) => own.every((each) => each.vhost !== vhost.name)).map((each) => each.name) ?? [];
  return (
    <>
      <a class="up" href={linkBack("admin", "users")}>
        {t("All users")}
      </a>
      <div class="title">
        <h2>
          <Text value={name} />
        </h2>
        <p>
          {user.namespaces.length > 0
            ? tx("{role} in {namespaces}, home {home}, created {time}", { ...summary, namespaces: <Text value={user.namespaces.join(", ")} /> })
            : tx("{role}, home {home}, created {time}", summary)}
        </p>
        <div class="buttons">
          <button type="button" onClick={() => setOpenDialog("change")}>
            {t("Change role…")}
          </button>
          <button type="button" onClick={() => setOpenDialog("password")}>
            {t("Set password…")}
          </button>
          <button type="button" class="danger" onClick={() => setOpenDialog("delete")}>
            {t("Delete…")}
          </button>
        </div>
      </div>
      <StatusMessage text={statusText} />
      <OneTimeSecret value={secret} />
      <section aria-label={t("Permissions")}>
        <div class="title">
          <h2>
            {t("Permissions")}<small>{t("for messaging, by virtual host")}</small>
          </h2>
          <button
            type="button"
            disabled={without.length === 0}
            onClick={() => setOpenDialog({ user: name, vhost: "", configure: ALL, write: ALL, read: ALL })}
          >
            {t("Add…")}
          </button>
        </div>
        {own.length === 0 ? (
          <p class="panel notice">{t("No permissions: this user cannot connect with an AMQP client.")}</p>
        ) : (
          <div class="panel scroll">
            <table class="stacks">
              <thead>
                <tr>
                  <th scope="col">{t("Virtual host")}</th>
                  <th scope="col">{t("Configure")}</th>
                  <th scope="col">{t("Write")}</th>
                  <th scope="col">{t("Read")}</th>
                  <th scope="col">{""}</th>
                </tr>
              </thead>
              <tbody>
                {own.map((each) => (
                  <tr key={each.vhost}>
                    <th scope="row" class="name">
                      <Text value={each.vhost} />
                    </th>
                    <PatternCell label={t("configure")} pattern={each.configure} />
                    <PatternCell label={t("write")} pattern={each.write} />
                    <PatternCell label={t("read")} pattern={each.read} />
                    <td>
                      <div class="buttons">
                        <button type="button" aria-label={t("Edit permissions in {vhost}", { vhost: plainText(each.vhost) })} onClick={() => setOpenDialog(each)}>
                          {t("Edit…")}
                        </button>
                        <button
                          type="button"
                          class="danger"
                          aria-label={t("Revoke permissions in {vhost}", { vhost: plainText(each.vhost) })}
                          onClick={() => setOpenDialog({ revoke: each })}
                        >
                          {t("Revoke…")}
                        </button>
                      </div>
                    </td>
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
        )}
      </section>
      <section aria-label={t("Tokens")}>
        <div class="title">
          <h2>
            {t("Tokens")}<small>{t("equivalent to the password, and revocable individually")}</small>
          </h2>
          <button type="button" onClick={() => setOpenDialog("token")}>
            {t("New token…")}
          </button>
        </div>
        {user.tokens.length === 0 ? (
          <p class="panel notice">{t("No tokens.")}</p>
        ) : (
          <div class="panel">
            <table>
              <tbody>
                {user.tokens.map((each) => (
                  <tr key={each}>
                    <th scope="row" class="name">
                      <Text value={each} />
                    </th>
                    <td class="number">
                      <button type="button" class="danger" aria-label={t("Revoke token {name}", { name: plainText(each) })} onClick={() => setOpenDialog({ token: each })}>
                        {t("Revoke…")}
                      </button>
                    </td>
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
        )}
      </section>
      <AccessKeys user={name} epoch={changes} onResult={onResult} />
      <UserDialog key={openDialog} user={user} openDialog={openDialog} without={without} onResult={onResult} close={close} />
    </>
  );
}

function PatternCell({ label, pattern }: { label: string; pattern: string }) {
  return (
    <td class="name" data-label={label}>
      {pattern === ALL ? t("all") : pattern === "" || pattern === "^$" ? <span class="faint">{t("none")}</span> : <Text value={pattern} />}
    </td>
  );
}

interface UserDialogProps {
  user: UserInfo;
  openDialog: OpenDialog;
  /** Virtual hosts in which the user has no permissions. */
  without: string[];
  onResult: (what: string, shown?: Secret) => void;
  close: () => void;
}

function UserDialog({ user: latest, openDialog, without, onResult, close }: UserDialogProps) {
  // A dialog keeps the user as it was when it opened, so that a concurrent change is a conflict.
  const [user] = useState(latest);
  const { name } = user;
  const shown = <Text value={name} />;
  if (openDialog === "") {
    return null;
  }
  if (openDialog === "change") {
    return (
      <Dialog
        title={t("Change role")}
        action={t("Change")}
        close={close}
        run={async (fields) => {
          const role = textOf(fields, "role");
          const home = textOf(fields, "home") || "default";
          await api.changeRole(user, {
            role,
            ...(role === "ADMIN" ? {} : { namespaces: splitCommas(textOf(fields, "namespaces")) }),
            ...(home === user.home ? {} : { home }),
          });
          onResult(t("Role changed."));
        }}
      >
        <p>{tx("A change signs {name} out of all console sessions.", { name: shown })}</p>
        <Choice label={t("Role")} name="role" value={user.role} choices={ROLES} />
        <Field
          label={t("Restrict to namespaces")}
          name="namespaces"
          value={user.namespaces.join(", ")}
          placeholder={t("all")}
          note={t("Comma-separated. Admins have access to all.")}
        />
        <HomeField value={user.home} note={t("The namespace in which the user's clients work. A change moves no data.")} />
      </Dialog>
    );
  }
  if (openDialog === "password") {
    return (
      <Dialog
        title={t("Set password")}
        action={t("Set")}
        close={close}
        run={async (fields) => {
          await api.changeUser(name, { password: newPasswordOf(fields) });
          onResult(t("Password changed."));
        }}
      >
        <p>{tx("The old password of {name} stops working: applications that use it are rejected when they reconnect. Tokens remain valid.", { name: shown })}</p>
        <NewPassword />
      </Dialog>
    );
  }
  if (openDialog === "delete") {
    return (
      <Dialog
        title={t("Delete user")}
        action={t("Delete")}
        danger
        close={close}
        run={async () => {
          await api.deleteUser(name);
          location.hash = linkBack("admin", "users");
        }}
      >
        <p>
          {tx("{name} will be deleted with {tokens} and all permissions. Applications that authenticate as this user are rejected.", { name: shown, tokens: pluralize(user.tokens.length, "token") })}
        </p>
      </Dialog>
    );
  }
  if (openDialog === "token") {
    return (
      <Dialog
        title={t("New token")}
        action={t("Create")}
        close={close}
        run={async (fields) => {
          const label = textOf(fields, "label");
          const { token } = await api.addToken(name, label);
          onResult("", { what: t("Token {label}.", { label: plainText(label) }), secret: token });
        }}
      >
        <Field label={t("Label")} name="label" required placeholder={verbatim("ci")} note={t("The token's purpose. The label identifies it in lists and when you revoke it.")} />
      </Dialog>
    );
  }
  if ("token" in openDialog) {
    return (
      <Dialog
        title={t("Revoke token")}
        action={t("Revoke")}
        danger
        close={close}
        run={async () => {
          await api.deleteToken(name, openDialog.token);
          onResult(t("Token revoked."));
        }}
      >
        <p>
          {tx("Clients that use the token {token} of {name} are rejected from now on.", { token: <Text value={openDialog.token} />, name: shown })}
        </p>
      </Dialog>
    );
  }
  if ("revoke" in openDialog) {
    return (
      <Dialog
        title={t("Revoke permissions")}
        action={t("Revoke")}
        danger
        close={close}
        run={async () => {
          await api.deletePermission(openDialog.revoke);
          onResult(t("Permissions revoked."));
        }}
      >
        <p>
          {tx("{name} loses access to the virtual host {vhost}.", { name: shown, vhost: <Text value={openDialog.revoke.vhost} /> })}
        </p>
      </Dialog>
    );
  }
  const isNew = openDialog.vhost === "";
  return (
    <Dialog
      title={isNew ? t("Add permissions") : t("Edit permissions")}
      action={isNew ? t("Add") : t("Save")}
      close={close}
      run={async (fields) => {
        await api.putPermission(isNew ? null : openDialog, {
          user: name,
          vhost: isNew ? textOf(fields, "vhost") : openDialog.vhost,
          configure: textOf(fields, "configure"),
          write: textOf(fields, "write"),
          read: textOf(fields, "read"),
        });
        onResult(t("Permissions saved."));
      }}
    >
      {isNew ? (
        <Choice
          label={t("Virtual host")}
          name="vhost"
          value={without.includes(DEFAULT_VHOST) ? DEFAULT_VHOST : without[0]}
          choices={Object.fromEntries(without.map((each) => [each, plainText(each)]))}
        />
      ) : (
        <p>
          {tx("Virtual host {vhost}", { vhost: <Text value={openDialog.vhost} /> })}
        </p>
      )}
      <p class="faint">{t("Regular expressions for queue and exchange names: .* matches all, and an empty field matches none.")}</p>
      <Field label={t("Configure (declare and delete)")} name="configure" value={openDialog.configure} />
      <Field label={t("Write (publish)")} name="write" value={openDialog.write} />
      <Field label={t("Read (consume)")} name="read" value={openDialog.read} />
    </Dialog>
  );
}
