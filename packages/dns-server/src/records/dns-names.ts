/** The syntax of DNS names, and the suffixes that mesos-dns appends to the names of tasks. */
import { hash } from "node:crypto";
import { toLabel } from "@mesolite/base";

const maxLabelLength = 63;
const maxNameLength = 253;
const zBase32 = "ybndrfg8ejkmcpqxot1uwisza345h769";

/** Whether a name, without its final dot, fits into a DNS message and consists of printable ASCII characters. */
export function isDnsName(name: string): boolean {
  return name.length <= maxNameLength && /^[ -\-/-~]{1,63}(\.[ -\-/-~]{1,63})*$/.test(name);
}

/** Returns the part of a task's own name that distinguishes it from other tasks with the same name, such as `i74gz-s0`. */
export function taskSuffix(taskId: string, agentId: string): string {
  const bits = Number.parseInt(hash("sha1", taskId).slice(0, 8), 16);
  const letters = [27, 22, 17, 12, 7].map((shift) => zBase32[(bits >>> shift) & 31]).join("");
  return [letters, agentLabel(agentId)].join("-");
}

/** Returns the agent's part of a {@link taskSuffix}, such as `s0`. Agents that registered with different masters can share it. */
export function agentLabel(agentId: string): string {
  return toLabel(agentId.slice(agentId.lastIndexOf("-") + 1)).slice(0, 32);
}

/** Appends a {@link taskSuffix}. The last label of `name` is shortened if the result would not fit into a label. */
export function withTaskSuffix(name: string, suffix: string): string {
  const lastLabelStart = name.lastIndexOf(".") + 1;
  return `${name.slice(0, lastLabelStart + maxLabelLength - suffix.length - 1)}-${suffix}`;
}

/** Returns the name without `.domain`, "" for the domain itself, or undefined for a name outside the domain. */
export function relativeName(name: string, domain: string): string | undefined {
  if (!name.endsWith(domain)) return undefined;
  if (name.length === domain.length) return "";
  return name[name.length - domain.length - 1] === "." ? name.slice(0, -domain.length - 1) : undefined;
}
