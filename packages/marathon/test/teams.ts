/** A cluster that two teams share: Ann may do everything below /eng, Otto everything below /ops, and Olga everything. */
import { parseAcls } from "@mesolite/http-api";
import { cluster } from "./cluster.ts";
import type { FakeCluster } from "./fake-cluster.ts";
import type { HttpResponse } from "./http-response.ts";

export function allow(principal: string, ...values: string[]): object {
  return { principals: { values: [principal] }, apps: { values } };
}

export const teamRules: readonly object[] = [allow("olga", "/", "/%"), allow("ann", "/eng/%"), allow("otto", "/ops/%")];

type Send = (method: string, path: string, body?: unknown) => HttpResponse;

export interface Teams extends Readonly<Record<"ann" | "otto" | "olga", Send>> {
  readonly c: FakeCluster;
  /** Replaces the ACLs, as a restart with another file does. */
  setAcls(members: object): void;
}

/** @param members keys of the ACL file that override the defaults */
export function teams(members: object = {}): Teams {
  const aclsOf = (more: object) => {
    const actions = { view_apps: teamRules, create_apps: teamRules, update_apps: teamRules, delete_apps: teamRules };
    const acls = parseAcls(JSON.stringify({ permissive: false, ...actions, ...more }));
    if (!acls.ok) throw new Error(acls.error);
    return acls.value;
  };
  const c = cluster(3, { acls: aclsOf(members), takesCallbacks: true, enableFeatures: ["external_volumes"] });
  const as =
    (principal: string): Send =>
    (method, path, body) => {
      c.principal = principal;
      return c.http(method, path, body);
    };
  const setAcls = (more: object): void => void Object.assign(c.marathon.state.config, { acls: aclsOf(more) });
  return { c, ann: as("ann"), otto: as("otto"), olga: as("olga"), setAcls };
}
