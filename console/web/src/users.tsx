import { useState } from "preact/hooks";
import { AccessKeys } from "./access-keys";
import { link, linkBack } from "./hash-router";
import { api, type Permission, type User as UserInfo } from "./api";
import { Dialog } from "./dialog";
import { Choice, Field, textOf } from "./forms";
import { dateTime } from "./format";
import { usePolled } from "./polling";
import { live } from "./live";
import { DEFAULT_VHOST } from "./paging";
import { plainText, Text } from "./text";
import { StatusMessage } from "./status-message";

const POLL_INTERVAL_MS = 3_000;
const ALL = ".*";

const ROLES = {
  ADMIN: "admin: full access",
  OPERATOR: "operator: full access except users",
  VIEWER: "viewer: read access except users",
  SERVICE: "service: registers applications",
  CLIENT: "client: queues only",
};

/** A secret that is shown only once, because the node does not store it. */
interface Secret {
  what: string;
  secret: string;
}

function OneTimeSecret({ value }: { value: Secret | null }) {
  return value === null ? null : (
    <div class="panel notice told" role="status">
      <p>{value.what} Copy it now: it will not be shown again.</p>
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
    const password = textOf(fields, "password");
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
    setStatusText(`The user ${plainText(name)} was created.`);
    setSecret(created.password === undefined ? null : { what: `Password for ${plainText(name)}.`, secret: created.password });
  };
  return (
    <>
      <div class="title">
        <p>Users, with their roles and permissions.</p>
        <button type="button" onClick={() => setAdding(true)}>
          New user…
        </button>
      </div>
      <StatusMessage text={statusText} />
      <OneTimeSecret value={secret} />
      {users === null ? null : isFirst ? (
        <p class="panel notice">
          No users exist, so any client on this machine has access. The first user is an admin. Once it exists, all
          clients must authenticate, including applications.
        </p>
      ) : (
        <div class="panel scroll">
          <table class="stacks">
            <thead>
              <tr>
                <th scope="col">User</th>
                <th scope="col">Role</th>
                <th scope="col">Namespaces</th>
                <th scope="col">Home</th>
                <th scope="col">Virtual hosts</th>
                <th scope="col" class="number">Tokens</th>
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
                  <td>{each.role.toLowerCase()}</td>
                  <td class="name">{each.namespaces.length === 0 ? <span class="faint">all</span> : <Text value={each.namespaces.join(", ")} />}</td>
                  <td class="name" data-label="home">
                    <Text value={each.home} />
                  </td>
                  <td class="name">
                    <Text
                      value={
                        permissions
                          ?.filter((one) => one.user === each.name)
                          .map((one) => one.vhost)
                          .join(", ") || "none"
                      }
                    />
                  </td>
                  <td class="number" data-label="tokens">
                    {each.tokens.length}
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {adding && (
        <Dialog title="New user" action="Create" close={() => setAdding(false)} run={add}>
          <Field label="Name" name="name" required />
          {!isFirst && <Choice label="Role" name="role" value="CLIENT" choices={ROLES} />}
          <Field
            label="Password"
            name="password"
            type="password"
            required={isFirst}
            {...(isFirst ? {} : { placeholder: "generated", note: "Leave empty to generate a password, which is shown once." })}
          />
          {!isFirst && <Field label="Restrict to namespaces" name="namespaces" placeholder="all" note="Comma-separated." />}
          {!isFirst && <Field label="Home namespace" name="home" placeholder="default" note="The namespace in which the user's clients work." />}
          {isFirst && <p class="faint">The first user is an admin. You will be signed in as this user.</p>}
        </Dialog>
      )}
    </>
  );
}

function splitCommas(text: string): string[] {
  return text
    .split(",")
    .map((each) => each.trim())
    .filter((each) => each !== "");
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
    return <p class="panel notice">This user does not exist.</p>;
  }
  const own = permissions?.filter((each) => each.user === name) ?? [];
  const without = vhosts?.filter((vhost) => own.every((each) => each.vhost !== vhost.name)).map((each) => each.name) ?? [];
  return (
    <>
      <a class="up" href={linkBack("admin", "users")}>
        All users
      </a>
      <div class="title">
        <h2>
          <Text value={name} />
        </h2>
        <p>
          {user.role.toLowerCase()}
          {user.namespaces.length > 0 && (
            <>
              {" "}
              in <Text value={user.namespaces.join(", ")} />
            </>
          )}
          , home <Text value={user.home} />, created {dateTime(user.createdMs)}
        </p>
        <div class="buttons">
          <button type="button" onClick={() => setOpenDialog("change")}>
            Change role…
          </button>
          <button type="button" onClick={() => setOpenDialog("password")}>
            Set password…
          </button>
          <button type="button" class="danger" onClick={() => setOpenDialog("delete")}>
            Delete…
          </button>
        </div>
      </div>
      <StatusMessage text={statusText} />
      <OneTimeSecret value={secret} />
      <section aria-label="Permissions">
        <div class="title">
          <h2>
            Permissions<small>for messaging, by virtual host</small>
          </h2>
          <button
            type="button"
            disabled={without.length === 0}
            onClick={() => setOpenDialog({ user: name, vhost: "", configure: ALL, write: ALL, read: ALL })}
          >
            Add…
          </button>
        </div>
        {own.length === 0 ? (
          <p class="panel notice">No permissions: this user cannot connect with an AMQP client.</p>
        ) : (
          <div class="panel scroll">
            <table class="stacks">
              <thead>
                <tr>
                  <th scope="col">Virtual host</th>
                  <th scope="col">Configure</th>
                  <th scope="col">Write</th>
                  <th scope="col">Read</th>
                  <th scope="col">{""}</th>
                </tr>
              </thead>
              <tbody>
                {own.map((each) => (
                  <tr key={each.vhost}>
                    <th scope="row" class="name">
                      <Text value={each.vhost} />
                    </th>
                    <PatternCell label="configure" pattern={each.configure} />
                    <PatternCell label="write" pattern={each.write} />
                    <PatternCell label="read" pattern={each.read} />
                    <td>
                      <div class="buttons">
                        <button type="button" aria-label={`Edit permissions in ${plainText(each.vhost)}`} onClick={() => setOpenDialog(each)}>
                          Edit…
                        </button>
                        <button
                          type="button"
                          class="danger"
                          aria-label={`Revoke permissions in ${plainText(each.vhost)}`}
                          onClick={() => setOpenDialog({ revoke: each })}
                        >
                          Revoke…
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
      <section aria-label="Tokens">
        <div class="title">
          <h2>
            Tokens<small>equivalent to the password, and revocable individually</small>
          </h2>
          <button type="button" onClick={() => setOpenDialog("token")}>
            New token…
          </button>
        </div>
        {user.tokens.length === 0 ? (
          <p class="panel notice">No tokens.</p>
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
                      <button type="button" class="danger" aria-label={`Revoke token ${plainText(each)}`} onClick={() => setOpenDialog({ token: each })}>
                        Revoke…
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
      <UserDialog user={user} openDialog={openDialog} without={without} onResult={onResult} close={close} />
    </>
  );
}

function PatternCell({ label, pattern }: { label: string; pattern: string }) {
  return (
    <td class="name" data-label={label}>
      {pattern === ALL ? "all" : pattern === "" || pattern === "^$" ? <span class="faint">none</span> : <Text value={pattern} />}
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

function UserDialog({ user, openDialog, without, onResult, close }: UserDialogProps) {
  const { name } = user;
  const shown = <Text value={name} />;
  if (openDialog === "") {
    return null;
  }
  if (openDialog === "change") {
    return (
      <Dialog
        title="Change role"
        action="Change"
        close={close}
        run={async (fields) => {
          const role = textOf(fields, "role");
          const home = textOf(fields, "home") || "default";
          await api.changeUser(name, {
            role,
            ...(role === "ADMIN" ? {} : { namespaces: splitCommas(textOf(fields, "namespaces")) }),
            ...(home === user.home ? {} : { home }),
          });
          onResult("Role changed.");
        }}
      >
        <p>A change signs {shown} out of all console sessions.</p>
        <Choice label="Role" name="role" value={user.role} choices={ROLES} />
        <Field
          label="Restrict to namespaces"
          name="namespaces"
          value={user.namespaces.join(", ")}
          placeholder="all"
          note="Comma-separated. Admins have access to all."
        />
        <Field label="Home namespace" name="home" value={user.home} note="The namespace in which the user's clients work. A change moves no data." />
      </Dialog>
    );
  }
  if (openDialog === "password") {
    return (
      <Dialog
        title="Set password"
        action="Set"
        close={close}
        run={async (fields) => {
          await api.changeUser(name, { password: textOf(fields, "password") });
          onResult("Password changed.");
        }}
      >
        <p>The old password of {shown} stops working: applications that use it are rejected when they reconnect. Tokens remain valid.</p>
        <Field label="Password" name="password" type="password" required />
      </Dialog>
    );
  }
  if (openDialog === "delete") {
    return (
      <Dialog
        title="Delete user"
        action="Delete"
        danger
        close={close}
        run={async () => {
          await api.deleteUser(name);
          location.hash = linkBack("admin", "users");
        }}
      >
        <p>
          {shown} will be deleted with {user.tokens.length === 1 ? "1 token" : `${user.tokens.length} tokens`} and all
          permissions. Applications that authenticate as this user are rejected.
        </p>
      </Dialog>
    );
  }
  if (openDialog === "token") {
    return (
      <Dialog
        title="New token"
        action="Create"
        close={close}
        run={async (fields) => {
          const label = textOf(fields, "label");
          const { token } = await api.addToken(name, label);
          onResult("", { what: `Token ${plainText(label)}.`, secret: token });
        }}
      >
        <Field label="Label" name="label" required placeholder="ci" note="The token's purpose. The label identifies it in lists and when you revoke it." />
      </Dialog>
    );
  }
  if ("token" in openDialog) {
    return (
      <Dialog
        title="Revoke token"
        action="Revoke"
        danger
        close={close}
        run={async () => {
          await api.deleteToken(name, openDialog.token);
          onResult("Token revoked.");
        }}
      >
        <p>
          Clients that use the token <Text value={openDialog.token} /> of {shown} are rejected from now on.
        </p>
      </Dialog>
    );
  }
  if ("revoke" in openDialog) {
    return (
      <Dialog
        title="Revoke permissions"
        action="Revoke"
        danger
        close={close}
        run={async () => {
          await api.deletePermission(openDialog.revoke);
          onResult("Permissions revoked.");
        }}
      >
        <p>
          {shown} loses access to the virtual host <Text value={openDialog.revoke.vhost} />.
        </p>
      </Dialog>
    );
  }
  const isNew = openDialog.vhost === "";
  return (
    <Dialog
      title={isNew ? "Add permissions" : "Edit permissions"}
      action={isNew ? "Add" : "Save"}
      close={close}
      run={async (fields) => {
        await api.putPermission({
          user: name,
          vhost: isNew ? textOf(fields, "vhost") : openDialog.vhost,
          configure: textOf(fields, "configure"),
          write: textOf(fields, "write"),
          read: textOf(fields, "read"),
        });
        onResult("Permissions saved.");
      }}
    >
      {isNew ? (
        <Choice
          label="Virtual host"
          name="vhost"
          value={without.includes(DEFAULT_VHOST) ? DEFAULT_VHOST : without[0]}
          choices={Object.fromEntries(without.map((each) => [each, plainText(each)]))}
        />
      ) : (
        <p>
          Virtual host <Text value={openDialog.vhost} />
        </p>
      )}
      <p class="faint">Regular expressions for queue and exchange names: .* matches all, and an empty field matches none.</p>
      <Field label="Configure (declare and delete)" name="configure" value={openDialog.configure} />
      <Field label="Write (publish)" name="write" value={openDialog.write} />
      <Field label="Read (consume)" name="read" value={openDialog.read} />
    </Dialog>
  );
}
