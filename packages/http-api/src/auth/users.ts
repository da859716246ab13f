/** The default when no user is specified. An agent that can switch users runs as root. */
const defaultUser = "root";

/**
 * Returns the user that ACLs are checked against: the first non-empty name. Pass the names in order, from the task or container
 * to its framework.
 */
export function userOf(...names: readonly (string | undefined)[]): string {
  return names.find((name) => name !== undefined && name !== "") ?? defaultUser;
}
