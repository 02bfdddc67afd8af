/** Users, their tokens, and the namespaces that can be their home. */
import { type Fields, call, items, name, CREATE_ONLY, put } from "./call";
import type * as schema from "./schema";

export type User = schema.User;

export const usersApi = {
  users: () => items<User>("users"),
  createdNamespaces: async () => (await items<schema.NamespaceQuotas>("namespaces")).map((each) => each.name),
  /** The response contains a generated password if the request had none. */
  addUser: (user: string, body: Fields) => call<schema.CreatedUser>("PUT", "users/" + name(user), body, CREATE_ONLY),
  changeRole: ({ name: user, role, namespaces, home }: User, body: Fields) => put<unknown>("users/" + name(user), { role, namespaces, home }, body),
  namespace: (namespace: string) => call<schema.NamespaceQuotas>("GET", "namespaces/" + name(namespace)),
  changeUser: (user: string, body: Fields) => call<unknown>("PUT", "users/" + name(user), body),
  deleteUser: (user: string) => call<unknown>("DELETE", "users/" + name(user)),
  changePassword: (user: string, password: string, current: string) =>
    call<unknown>("PUT", `users/${name(user)}/password`, { password, current }),
  accessKeys: (user: string) => items<schema.AccessKey>("access-keys?user=" + name(user)),
  /** @param secret empty to generate one */
  addAccessKey: (user: string, id: string, secret: string) =>
    call<schema.ChangedAccessKey>("PUT", "access-keys/" + name(id), { user, ...(secret !== "" && { secret }) }, CREATE_ONLY),
  deleteAccessKey: (id: string) => call<unknown>("DELETE", "access-keys/" + name(id)),
  addToken: (user: string, label: string) => call<schema.CreatedToken>("PUT", `users/${name(user)}/tokens/${name(label)}`),
  deleteToken: (user: string, label: string) => call<unknown>("DELETE", `users/${name(user)}/tokens/${name(label)}`),
};
