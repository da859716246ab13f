import type { PreemptionQuery } from "@mesolite/api";
import { validateRole } from "@mesolite/resources";
import { decodeUtf8 } from "@mesolite/wire";

const maxBodyBytes = 2_000_000;
const maxRequests = 20;
const maxAgentIds = 1_000;
const maxRoles = 100;
const maxResourceNames = 16;
const maxAmount = 1e12;

/** Parses the body of POST /prospects. @returns the query, or an error message */
export function parsePreemptionQuery(body: Uint8Array): PreemptionQuery | string {
  if (body.length > maxBodyBytes) return `The body must have at most ${maxBodyBytes} bytes`;
  let query: unknown;
  try {
    query = JSON.parse(decodeUtf8(body));
  } catch {
    return "The body is not valid JSON";
  }
  const { requests, usedByAgent = {}, usedByRole = {}, stoppedTaskIds = [] } = isObject(query) ? query : {};
  if (!Array.isArray(requests) || requests.length > maxRequests)
    return `'requests' must be a list of at most ${maxRequests} entries`;
  if (!requests.every(isRequest))
    return `Each request needs a 'role', positive 'amounts', a 'count' and at most ${maxAgentIds} 'agentIds'`;
  if (!isUsage(usedByAgent)) return "'usedByAgent' must map agent IDs to amounts";
  if (!isUsage(usedByRole) || Object.keys(usedByRole).length > maxRoles || !Object.keys(usedByRole).every(isRole))
    return `'usedByRole' must map at most ${maxRoles} roles to amounts`;
  if (!isStrings(stoppedTaskIds)) return "'stoppedTaskIds' must be a list of task IDs";
  return query as PreemptionQuery;
}

function isRequest(value: unknown): boolean {
  const { role, amounts, count, maxPerAgent = 1, agentIds } = isObject(value) ? value : {};
  return (
    isRole(role) &&
    isAmounts(amounts, 0.001) &&
    Object.keys(amounts).length > 0 &&
    [count, maxPerAgent].every((number) => Number.isSafeInteger(number) && (number as number) > 0) &&
    isStrings(agentIds) &&
    agentIds.length <= maxAgentIds
  );
}

function isRole(value: unknown): boolean {
  return typeof value === "string" && value.length <= 1_000 && validateRole(value) === undefined;
}

function isUsage(value: unknown): value is Record<string, unknown> {
  return isObject(value) && Object.values(value).every((amounts) => isAmounts(amounts, -maxAmount));
}

function isAmounts(value: unknown, min: number): value is Record<string, number> {
  const amounts = isObject(value) ? Object.values(value) : [undefined];
  return amounts.length <= maxResourceNames && amounts.every((one) => typeof one === "number" && one >= min && one <= maxAmount);
}

function isStrings(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((one) => typeof one === "string");
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
