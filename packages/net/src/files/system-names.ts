import { readFileSync } from "node:fs";

/**
 * Maps user and group IDs to names using /etc/passwd and /etc/group. IDs from other sources, such as LDAP, are shown as numbers.
 */
export function systemNames(): (uid: number, gid: number) => { uid: string; gid: string } {
  const users = readNames("/etc/passwd");
  const groups = readNames("/etc/group");
  return (uid, gid) => ({ uid: users.get(uid) ?? String(uid), gid: groups.get(gid) ?? String(gid) });
}

function readNames(path: string): ReadonlyMap<number, string> {
  const names = new Map<number, string>();
  try {
    for (const line of readFileSync(path, "utf8").split("\n")) {
      const [name, , number] = line.split(":");
      if (name && number && !names.has(Number(number))) names.set(Number(number), name);
    }
  } catch {
    // Fall back to numeric IDs.
  }
  return names;
}
