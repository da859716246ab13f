import { spanText } from "@mesolite/base/span-text";
import { lowMemoryAttribute } from "@mesolite/resources";
import { fieldLines, sections, table } from "../terminal/listing.ts";
import type { AgentStatus } from "./agent-status.ts";

/** The resources that Mesos measures in MiB. */
const sizes: ReadonlySet<string> = new Set(["mem", "disk"]);

function amountText(name: string, amount: string | number): string {
  if (typeof amount === "string") return amount;
  if (!sizes.has(name)) return String(Number(amount.toFixed(3)));
  return amount < 1024 ? `${Math.round(amount)} MiB` : `${Number((amount / 1024).toFixed(1))} GiB`;
}

/** Returns a text such as `1.5 of 4`. */
function shareText({ total, allocated }: AgentStatus, name: string): string {
  const whole = total?.[name];
  return whole ? `${amountText(name, allocated?.[name] ?? 0)} of ${amountText(name, whole)}` : "-";
}

function addressOf({ hostname = "-", port }: AgentStatus): string {
  return port === undefined ? hostname : `${hostname}:${port}`;
}

function machineOf({ machine, attributes }: AgentStatus): string | undefined {
  return machine ?? attributes?.["machine"]?.toString();
}

function stateText({ state, sinceMs, attributes = {} }: AgentStatus, nowMs: number): string {
  if (state === "active" && lowMemoryAttribute.name in attributes) return "Low on memory";
  const name = state === "diskFull" ? "Disk full" : state.charAt(0).toUpperCase() + state.slice(1);
  const isAway = state === "missing" || state === "unreachable";
  return isAway && sinceMs !== undefined ? `${name} for ${spanText(Math.max(0, nowMs - sinceMs))}` : name;
}

export function agentTable(agents: readonly AgentStatus[], nowMs: number, width: number): string {
  const hasMachines = agents.some((agent) => machineOf(agent) !== undefined);
  const resources = ["cpus", "mem", ...(agents.some(({ total }) => total?.["gpus"]) ? ["gpus"] : [])];
  const rows = agents.map((agent) => [
    ...(hasMachines ? [machineOf(agent) ?? "-"] : []),
    addressOf(agent),
    stateText(agent, nowMs),
    String(agent.tasks ?? "-"),
    ...resources.map((name) => shareText(agent, name)),
    agent.id,
  ]);
  const allocated = resources.map((name) => `ALLOCATED ${name.toUpperCase()}`);
  return table([...(hasMachines ? ["MACHINE"] : []), "AGENT", "STATE", "TASKS", ...allocated, "ID"], rows, width);
}

/** Describes one agent, without its tasks. */
export function agentDetails(agent: AgentStatus, nowMs: number, width: number): string {
  const {
    id,
    hostname,
    state,
    sinceMs,
    total = {},
    allocated = {},
    reserved = {},
    attributes = {},
    region,
    zone,
    version,
  } = agent;
  const reservations = (name: string): string =>
    Object.entries(reserved)
      .flatMap(([role, { [name]: amount }]) => (amount ? [`${amountText(name, amount)} for ${role}`] : []))
      .join(", ");
  const resources = Object.entries(total)
    .filter(([, amount]) => amount !== 0)
    .map(([name, amount]) => [
      name,
      amountText(name, amount),
      reservations(name) || "-",
      allocated[name] ? amountText(name, allocated[name]) : "-",
    ]);
  const isAway = state === "missing" || state === "unreachable";
  return sections(
    fieldLines({
      Machine: agent.machine,
      Agent: hostname && addressOf(agent),
      ID: id,
      State: stateText(agent, nowMs),
      Registered: isAway || sinceMs === undefined ? undefined : `${spanText(Math.max(0, nowMs - sinceMs))} ago`,
      Version: version,
      Region: region,
      Zone: zone,
      Attributes: Object.entries(attributes)
        .map(([name, value]) => `${name}:${value}`)
        .join(" "),
    }),
    table(["RESOURCE", "TOTAL", "RESERVED", "ALLOCATED"], resources, width),
  );
}
