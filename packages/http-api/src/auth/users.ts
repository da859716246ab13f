/**
 * The user that ACLs are checked against if no user is specified. It is root, because an agent that can switch users runs as root.
 */
const defaultUser = "root";

/**
 * Returns the user that ACLs are checked against, which is the first non-empty name. Pass the most specific name first: the user
 * of the task or container, and finally the user of its framework.
 */
export function userOf(...names: readonly (string | undefined)[]): string {
  return names.find((name) => name !== undefined && name !== "") ?? defaultUser;
}
