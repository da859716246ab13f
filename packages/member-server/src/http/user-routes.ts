import { type NewUser, userRequestSchema } from "@mesolite/api";
import { must } from "@mesolite/base";
import { addUser, type ClusterState, removeUser, setPassword, userOf } from "@mesolite/membership";
import { clusterPassword, type HttpResponse, jsonResponse } from "@mesolite/net";
import { ClusterError } from "../cluster-error.ts";
import { verifiersOf } from "../machine/passwords.ts";
import { readJsonBody, type Routes } from "./route.ts";

function passwordResponse(status: number, { users }: ClusterState, name: string, password: string): HttpResponse {
  const user = must(
    users.find((one) => one.name === name),
    "the changed user",
  );
  return jsonResponse({ ...userOf(user), password } satisfies NewUser, status);
}

export const userRoutes = {
  listUsers: async (_request, _caller, { store }) => jsonResponse({ users: (await store.read()).users.map(userOf) }),
  async addUser(request, caller, { store, log }) {
    const user = await readJsonBody(request, userRequestSchema);
    const password = clusterPassword();
    const state = await store.change((current) => addUser(current, user, verifiersOf(password)));
    log.info(`${caller.principal} added the user ${user.name} with the role ${user.role}`);
    return passwordResponse(201, state, user.name, password);
  },
  async removeUser({ params: { name = "" } }, caller, { store, log }) {
    await store.change((current) => removeUser(current, name));
    log.info(`${caller.principal} removed the user ${name}`);
    return { status: 204 };
  },
  async resetPassword({ params: { name = "" } }, caller, { store, log }) {
    if (caller.role !== "admin" && caller.principal !== name)
      throw new ClusterError("forbidden", "Only an administrator can reset the password of another user");
    const password = clusterPassword();
    const state = await store.change((current) => setPassword(current, name, verifiersOf(password)));
    log.info(`${caller.principal} reset the password of the user ${name}`);
    return passwordResponse(200, state, name, password);
  },
} satisfies Routes;
