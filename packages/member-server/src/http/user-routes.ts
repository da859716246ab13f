import { type NewUser, resumeRequestSchema, userRequestSchema } from "@mesolite/api";
import { must } from "@mesolite/base";
import {
  accessCreatedBy,
  addUser,
  type ClusterState,
  removeUser,
  resumeAccess,
  setPassword,
  suspendedPrincipals,
  userOf,
} from "@mesolite/membership";
import { jsonResponse } from "@mesolite/net";
import type { AuditLog } from "@mesolite/service";
import { ClusterError } from "../cluster-error.ts";
import { newPassword } from "../frameworks/framework-secret.ts";
import { verifiersOf } from "../machine/passwords.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { accessChanger } from "./access-changer.ts";
import { awaitReload } from "./await-reload.ts";
import { readJsonBody, type Routes } from "./route.ts";

function withPassword({ users }: ClusterState, name: string, password: string): NewUser {
  const user = must(
    users.find((one) => one.name === name),
    "the changed user",
  );
  return { ...userOf(user), password };
}

export const userRoutes = {
  listUsers: async (_request, _caller, { store }) =>
    jsonResponse({
      users: (await store.read()).users
        .filter(({ token }) => !token)
        .map((user) => ({ ...userOf(user), createdBy: user.createdBy, suspension: user.suspension })),
    }),
  async addUser(request, caller, context) {
    const change = accessChanger(request, context);
    const user = await readJsonBody(request, userRequestSchema);
    context.audit.recordSubjects(request.raw, [user.name]);
    const { password, passwordSalt } = newPassword(context.keys, user.role);
    const state = await change((current) =>
      addUser(current, user, { ...verifiersOf(password), passwordSalt, createdBy: caller.principal }),
    );
    context.log.info(`${caller.principal} added the user ${user.name} with the role ${user.role}`);
    await awaitReload(context);
    return jsonResponse(withPassword(state, user.name, password), 201);
  },
  async removeUser({ params: { name = "" } }, caller, context) {
    await context.store.change((current) => removeUser(current, name));
    context.log.info(`${caller.principal} removed the user ${name}`);
    await awaitReload(context);
    return { status: 204 };
  },
  async resetPassword(request, caller, context) {
    const { name = "" } = request.params;
    const change = accessChanger(request, context);
    if (caller.role !== "admin" && caller.principal !== name)
      throw new ClusterError("forbidden", "Only an administrator can reset the password of another user");
    const before = await context.store.read();
    const user = before.users.map(userOf).find((one) => one.name === name);
    const { password, passwordSalt } = newPassword(context.keys, user?.role ?? "viewer");
    const state = await change((current) => setPassword(current, name, { ...verifiersOf(password), passwordSalt }, Date.now()));
    context.log.info(`${caller.principal} reset the password of the user ${name}`);
    await awaitReload(context);
    const [suspended, revoked, remaining] = ["token", "joinToken", "channel"].map((wanted) =>
      accessCreatedBy(before, name, Date.now()).filter(({ kind }) => kind === wanted),
    );
    return jsonResponse({ ...withPassword(state, name, password), suspended, revoked, remaining });
  },
  async resumeAccess(request, caller, context) {
    const change = accessChanger(request, context);
    const body = await readJsonBody(request, resumeRequestSchema);
    const before = suspendedPrincipals(await context.store.read());
    const suspended = suspendedPrincipals(await change((current) => resumeAccess(current, body, Date.now())));
    const resumed = before.filter((name) => !suspended.includes(name));
    context.audit.recordSubjects(request.raw, resumed);
    context.log.info(`${caller.principal} resumed ${resumed.join(", ") || "no account"}`);
    await awaitReload(context);
    return jsonResponse({ resumed, suspended });
  },
} satisfies Routes<MasterContext & { readonly audit: AuditLog }>;
