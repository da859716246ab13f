// Role names form a tree: "eng/web" is a child of "eng". "*" means unreserved and is not part of the tree.

/** Returns whether `role` is a strict descendant of `ancestor`, as "eng/web" is of "eng". */
export function isStrictSubrole(role: string, ancestor: string): boolean {
  return role.length > ancestor.length && role[ancestor.length] === "/" && role.startsWith(ancestor);
}

/** Returns whether `role` is one of `roles` or a descendant of one. */
export function isWithinRoles(role: string, roles: readonly string[]): boolean {
  return roles.some((listed) => listed === role || isStrictSubrole(role, listed));
}

/** Returns a role's ancestors, nearest first: "a/b/c" gives ["a/b", "a"]. */
export function roleAncestors(role: string): readonly string[] {
  const result: string[] = [];
  for (let i = role.lastIndexOf("/"); i > 0; i = role.lastIndexOf("/", i - 1)) result.push(role.slice(0, i));
  return result;
}

/** Returns "a" for "a/b/c". Only top-level roles have a quota, which they share with their sub-roles. */
export function topLevelRole(role: string): string {
  const end = role.indexOf("/");
  return end < 0 ? role : role.slice(0, end);
}

// Whitespace and DEL, which Apache Mesos rejects in a component of a role name.
const FORBIDDEN = /[\t\n\v\f\r \x7f]/;

/** Returns an error message, or undefined if the role name is valid. */
export function validateRole(role: string): string | undefined {
  if (role === "*") return undefined;
  if (role === "") return "a role name must not be empty";
  if (role.startsWith("/") || role.endsWith("/")) return `role '${role}' must not start or end with '/'`;
  for (const part of role.split("/")) {
    const problem = partProblem(part);
    if (problem !== undefined) return `role '${role}' ${problem}`;
  }
  return undefined;
}

function partProblem(part: string): string | undefined {
  if (part === "") return "must not contain '//'";
  if (part === "." || part === ".." || part === "*") return `must not have '${part}' as a component`;
  if (part.startsWith("-")) return `has the component '${part}', which starts with a dash`;
  if (FORBIDDEN.test(part)) return `has the component '${part}', which contains whitespace or a delete character`;
  return undefined;
}
