// Reads and writes inside the services' containers. It asks the machines' Docker Engines, so it does not rely on Mesolite's reports.
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import type { TestMachine } from "../support/machines/cluster-machines.ts";
import type { Mount, Project, Replica } from "./model.ts";

export interface Container {
  readonly machine: TestMachine;
  readonly container: string;
  readonly service: string;
  readonly task: string;
}

const requestTimeoutMs = 60_000;

/** Lists the running containers of a group. */
export async function containersOf(machines: readonly TestMachine[], group: string): Promise<Container[]> {
  const found: Container[] = [];
  for (const machine of machines)
    for (const { Id } of JSON.parse(await callEngine(machine, "/containers/json")) as { Id: string }[]) {
      const { Config } = JSON.parse(await callEngine(machine, `/containers/${Id}/json`)) as { Config: { Env: string[] | null } };
      const { MARATHON_APP_ID: app, MESOS_TASK_ID: task = "" } = pairsOf(Config.Env ?? []);
      if (app?.startsWith(`${group}/`)) found.push({ machine, container: Id, service: app.slice(group.length + 1), task });
    }
  return found;
}

export function mountsOf({ services }: Project, { service }: Container): readonly Mount[] {
  return services.find(({ name }) => name === service)?.mounts ?? [];
}

export async function readReplica(container: Container, project: Project): Promise<Container & Replica> {
  const mounts = mountsOf(project, container);
  const values = {
    setting: "$SETTING",
    variable: "$VARIABLE",
    image: "$VERSION",
    secret: `$(cat /run/secrets/${project.secret.name})`,
    code: `$(cat ${mounts.find(({ kind }) => kind === "sources")?.target ?? "/site"}/code)`,
    ...Object.fromEntries(mounts.map((mount) => [mount.target, `$(${isLog(mount) ? "cat" : "ls"} ${pathOf(mount)})`])),
  };
  const script = ["exec 2> /dev/null", ...Object.entries(values).map(([key, value]) => `echo ${key}=${value}`)].join("; ");
  const settings = pairsOf(await runIn(container, script));
  const writes = Object.fromEntries(mounts.map(({ id, target }) => [id, settings[target]?.split(" ") ?? []]));
  return { ...container, settings, writes };
}

/** Returns a script that writes to each mount. It flushes only its own files, so that it does not hide a missing flush in Mesolite. */
export function writeScript(mounts: readonly Mount[], write: string): string {
  const commands = mounts.map((mount) => {
    const path = pathOf(mount);
    if (isLog(mount)) return `echo ${write} >> ${path}; sync ${path}`;
    return `${path === mount.target ? "" : `mkdir -p ${path}; `}echo ${write} > ${path}/${write}; sync ${path}/${write} ${path}`;
  });
  return commands.join("; ");
}

/** Returns the lines of output, or throws if the script does not finish. */
export async function runIn({ machine, container, service }: Container, script: string): Promise<string[]> {
  const exec = { Cmd: ["sh", "-ec", `${script}; echo done`], AttachStdout: true, AttachStderr: true, Tty: true };
  const { Id } = JSON.parse(await callEngine(machine, `/containers/${container}/exec`, exec)) as { Id: string };
  const lines = (await callEngine(machine, `/exec/${Id}/start`, { Tty: true })).trim().split("\r\n");
  if (lines.at(-1) !== "done") throw new Error(`A command failed in ${service}: ${lines.join(" ")}`);
  return lines.slice(0, -1);
}

export async function killContainer({ machine, container }: Container): Promise<void> {
  await callEngine(machine, `/containers/${container}/kill`, {});
}

function isLog({ kind }: Mount): boolean {
  return kind === "sources" || kind === "file";
}

function pathOf({ kind, target }: Mount): string {
  if (kind === "byHostName") return `${target}/$(hostname)`;
  return kind === "sources" ? `${target}/app.log` : target;
}

export function pairsOf(lines: readonly string[]): Record<string, string> {
  return Object.fromEntries(lines.map((line) => line.split("=", 2)));
}

async function callEngine(machine: TestMachine, path: string, body?: object): Promise<string> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const connection = {
      socketPath: machine.pathOf("/run/docker.sock"),
      agent: false,
      signal: AbortSignal.timeout(requestTimeoutMs),
    };
    request({ ...connection, path, method: body ? "POST" : "GET", headers: { "Content-Type": "application/json" } }, resolve)
      .on("error", reject)
      .end(body && JSON.stringify(body));
  });
  const content = await text(response);
  if (Number(response.statusCode) >= 300) throw new Error(`The Docker Engine of ${machine.name} rejected ${path}: ${content}`);
  return content;
}
