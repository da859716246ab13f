/** The role that a policy gives to apps, pods and jobs. Unlike `enforceRole`, no change to a group affects it. */
import { appPolicyOf } from "@mesolite/http-api";
import type { MarathonConfig } from "../config.ts";
import type { App } from "./app/app.ts";

export function teamRoleOf({ acls }: Pick<MarathonConfig, "acls">, id: string): string | undefined {
  return appPolicyOf(acls, id)?.policy.role;
}

/** Returns the definition in another role. If it accepted the reservations of its role, it accepts those of the new one. */
export function inRole(app: App, role: string): App {
  if (app.role === role) return app;
  const moved = (roles: readonly string[]): string[] => [
    ...new Set(roles.map((one) => (one === app.role && one !== "*" ? role : one))),
  ];
  const { pod, acceptedResourceRoles } = app;
  const result = { ...app, role, acceptedResourceRoles: acceptedResourceRoles && moved(acceptedResourceRoles) };
  if (!pod) return result;
  const placement = { ...pod.scheduling.placement, acceptedResourceRoles: moved(pod.scheduling.placement.acceptedResourceRoles) };
  return { ...result, pod: { ...pod, role, scheduling: { ...pod.scheduling, placement } } };
}
