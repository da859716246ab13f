/** Checks the names of groups and Unix users. */
import { oneLine } from "@mesolite/base";

const maxUnixUsers = 10;

export const quoted = (text: string): string => JSON.stringify(oneLine(text, 100));

export function unixUsersProblem(users: readonly string[]): string | undefined {
  if (users.length > maxUnixUsers) return `A team or deployer can have at most ${maxUnixUsers} Unix users`;
  return users.map(unixUserProblem).find((problem) => problem !== undefined);
}

export function groupProblem(group: string): string | undefined {
  if (group === "/") return "A deployer cannot have the root group. Name a group such as /shop, or use the role admin";
  const isSegment = (segment: string): boolean => /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(segment);
  if (group.length <= 100 && group.slice(1).split("/").every(isSegment)) return undefined;
  return `${quoted(group)} is not a valid group. Use up to 100 lowercase letters, digits, hyphens, dots and slashes, as in /shop/api`;
}

/** A UID alone is rejected, because an image would choose its groups. */
function unixUserProblem(user: string): string | undefined {
  if (/^(root|0+)(:|$)|:0+$/.test(user))
    return "The tasks of a team cannot run as root on a machine. Name another Unix user, or use the role admin";
  if (/^([a-z_][a-z0-9_-]{0,31}|[1-9]\d{0,8}:[1-9]\d{0,8})$/.test(user)) return undefined;
  return `${quoted(user)} is not a valid Unix user. Use a name, or UID:GID as in 1001:1001`;
}
