/** Hands the files of the stopped daemons to the managed ones. Each step can be repeated. */
import { cpSync, existsSync, lstatSync, readFileSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { StartError } from "@mesolite/runtime";
import { type AdoptionMark, adoptionMarkFile } from "@mesolite/service/adoption-mark";
import {
  type AdoptedAgent,
  identityOf,
  isOwnAddress,
  type Layout,
  makeMachineDirectories,
  readMachineConfig,
  stopProcess,
  writeFileAtomically,
  writeJson,
} from "@mesolite/member-server/parts";
import { logWriters, readCheckpoint } from "./find-agents.ts";
import { linkOf, localProcesses, namesIn } from "./local-processes.ts";
import type { FoundAgent, MachineSurvey, SurveyRequest, Values } from "./machine-survey.ts";

/** Call it after the previous daemons have stopped, and before the member daemon starts. */
export async function takeOverMachine(survey: MachineSurvey, { layout }: Pick<SurveyRequest, "layout">): Promise<void> {
  if (existsSync(layout.adopted)) return;
  const { agent, upDir } = survey;
  await makeMachineDirectories(layout);
  const checkpoint = agent && (await readCheckpoint(agent.workDir));
  const mark: AdoptionMark = {
    machineDir: layout.dir,
    executors: checkpoint?.ok ? checkpoint.value.customExecutors : [],
    requiresTokens: flagsOf(survey, "agent")["authenticate_http_executors"] === "true",
  };
  for (const dir of markedDirs(survey)) await writeFileAtomically(adoptionMarkFile(dir), JSON.stringify(mark), 0o644);
  for (const name of ["dns", "proxy"] as const) copyState(flagsOf(survey, name)["work_dir"], layout.workDir(name));
  if (upDir !== undefined) suspendUpClaim(upDir, true);
  if (agent) await takeOverAgent(survey, agent, layout);
}

export async function releaseMachine(survey: MachineSurvey, { layout }: Pick<SurveyRequest, "layout">): Promise<void> {
  const { agent } = survey;
  rmSync(layout.adopted, { force: true });
  if (linkOf(layout.workDir("agent")) === agent?.workDir) rmSync(layout.workDir("agent"));
  if (survey.upDir !== undefined) suspendUpClaim(survey.upDir, false);
  for (const dir of markedDirs(survey)) rmSync(adoptionMarkFile(dir), { force: true });
}

function flagsOf({ daemons }: MachineSurvey, name: string): Values {
  return daemons.find((daemon) => daemon.name === name)?.flags ?? {};
}

function markedDirs(survey: MachineSurvey): string[] {
  const { agent, upDir } = survey;
  const master = flagsOf(survey, "master")["work_dir"];
  const dirs = [upDir, agent && `${agent.workDir}/meta`, master && `${master}/registry`, flagsOf(survey, "marathon")["data_dir"]];
  return dirs.flatMap((dir) => (dir && existsSync(dir) ? dir : []));
}

/** The virtual IPs and leases that tasks are using, and the caches that serve traffic until Marathon responds. */
const stateFiles = /^(vips|network-state|certificates|.*\.jsonl)$/;

function copyState(from: string | undefined, to: string): void {
  const filter = (path: string): boolean => lstatSync(path).isFile() || lstatSync(path).isDirectory();
  for (const name of from === undefined ? [] : namesIn(from)) {
    if (!stateFiles.test(name) || !filter(`${from}/${name}`) || existsSync(`${to}/${name}`)) continue;
    rmSync(`${to}/${name}.draft`, { recursive: true, force: true });
    cpSync(`${from}/${name}`, `${to}/${name}.draft`, { recursive: true, filter });
    renameSync(`${to}/${name}.draft`, `${to}/${name}`);
  }
}

const upClaimsDir = "/run/mesolite/up-ranges";

/** Any other `up` would remove the bridge and the virtual IPs of this claim as soon as no task is running. */
function suspendUpClaim(upDir: string, isAdopted: boolean): void {
  for (const path of namesIn(upClaimsDir).map((name) => `${upClaimsDir}/${name}`)) {
    const claim = path.replace(/\.adopted$/, "");
    if (linkOf(path) === upDir) renameSync(path, isAdopted ? `${claim}.adopted` : claim);
  }
}

async function takeOverAgent(survey: MachineSurvey, { workDir, hostname, uid }: FoundAgent, layout: Layout): Promise<void> {
  // With the link, everything that looks for the machine's volumes finds them.
  const link = layout.workDir("agent");
  if (!lstatSync(link, { throwIfNoEntry: false })) symlinkSync(workDir, link);
  else if (link !== workDir && linkOf(link) !== workDir)
    throw new StartError(`The agent keeps ${workDir}, but ${link} exists too. Move it away, and run this command again`);
  const [flags, dns] = [flagsOf(survey, "agent"), flagsOf(survey, "dns")];
  const keyFile = flags["jwt_secret_key"];
  if (keyFile !== undefined && existsSync(keyFile)) await writeFileAtomically(layout.executorKey, readFileSync(keyFile));
  // Another user's log writer could not open the files of new tasks. The agent starts a new one.
  const writers = (await logWriters(workDir, localProcesses())).filter((one) => one.uid !== process.getuid?.());
  await Promise.all(writers.map(({ pid }) => stopProcess(identityOf(pid) ?? "")));
  const adopted: AdoptedAgent = {
    format: 1,
    workDir,
    hostname: hostname === (await readMachineConfig(layout))?.ip ? undefined : hostname,
    isAddress: isOwnAddress(hostname),
    vipRange: dns["vip_range"],
    bridge: survey.bridge,
    boot: {
      id: survey.bootId,
      runtimeDir: flags["runtime_dir"] ?? (uid === 0 ? "/var/run/mesos" : "/tmp/mesos/runtime"),
      cgroupsRoot: flags["cgroups_root"] ?? "mesos",
      resolverDir: uid === 0 ? flags["resolver_dir"] || undefined : undefined,
    },
  };
  await writeJson(layout.adopted, adopted);
}
