/** Users and their tokens. */
import { type Fields, call, items, name, CREATE_ONLY } from "./call";

export interface User {
  name: string;
  role: string;
  namespaces: string[];
  /** The tokens' labels. */
  tokens: string[];
  createdMs: number;
  changedMs: number;
}

export const usersApi = {
  users: () => items<User>("users"),
  /** The response contains a generated password if the request had none. */
  addUser: (user: string, body: Fields) => call<{ password?: string; first: boolean }>("PUT", "users/" + name(user), body, CREATE_ONLY),
  changeUser: (user: string, body: Fields) => call<unknown>("PUT", "users/" + name(user), body),
  deleteUser: (user: string) => call<unknown>("DELETE", "users/" + name(user)),
  changePassword: (user: string, password: string, current: string) =>
    call<unknown>("PUT", `users/${name(user)}/password`, { password, current }),
  addToken: (user: string, label: string) => call<{ token: string }>("PUT", `users/${name(user)}/tokens/${name(label)}`),
  deleteToken: (user: string, label: string) => call<unknown>("DELETE", `users/${name(user)}/tokens/${name(label)}`),
};
