/** Converts between a user and its stored form. */
import type { User } from "@mesolite/api";
import type { StoredUser } from "./cluster-state.ts";

export function userOf({ name, role, groups, runAs, framework }: StoredUser): User {
  return framework
    ? { name, role: "framework", groups: framework.groups, runAs: framework.runAs }
    : { name, role, groups, runAs };
}

export function storedUser({ name, role, groups, runAs }: User): StoredUser {
  if (role !== "framework") return { name, role, groups, runAs };
  return { name, role: "deployer", groups: [], runAs: [], framework: { groups, runAs } };
}
