import type { FoundAgent, FoundDaemon, MachineSurvey } from "./machine-survey.ts";

const titles = {
  master: "the master",
  agent: "the agent",
  marathon: "Marathon",
  dns: "the DNS server",
  proxy: "the proxy",
  zookeeper: "ZooKeeper",
} as const;

const maxListed = 10;

/** Describes the daemons and the tasks for the plan. */
export function surveyLines({ daemons, agent, network, bridge }: MachineSurvey): string[] {
  const lines = [...new Set(daemons.map((daemon) => `Found ${daemonText(daemon)}`))];
  if (agent?.id) {
    const volumes = `${agent.volumes} ${agent.volumes === 1 ? "volume" : "volumes"}`;
    lines.push(`The agent keeps its ID ${agent.id}, its host name ${agent.hostname}, ${volumes} and ${tasksText(agent)}`);
  }
  if (bridge !== undefined) lines.push(`Containers keep their addresses, in the cluster network ${network?.range}`);
  return lines.map(printable);
}

/** All daemons of an `up` have the same text. */
export function daemonText({ name, upDir, unit, process, flags }: FoundDaemon): string {
  const dir = upDir ?? flags["work_dir"];
  const state = [unit, process ? `process ${process.pid}` : "stopped"].filter(Boolean).join(", ");
  return `${upDir === undefined ? titles[name] : "`mesolite up`"}${dir === undefined ? "" : ` in ${dir}`} (${state})`;
}

export function tasksText({ tasks }: FoundAgent): string {
  return `${tasks.length} running ${tasks.length === 1 ? "task" : "tasks"}${tasks.length > 0 ? `: ${listText(tasks)}` : ""}`;
}

export function listText(items: readonly string[]): string {
  return `${items.slice(0, maxListed).join(", ")}${items.length > maxListed ? ` and ${items.length - maxListed} more` : ""}`;
}

/** Other users choose some of the names in a line. */
export function printable(line: string): string {
  return line.replaceAll(/\p{Cc}/gu, " ");
}
