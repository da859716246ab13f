import { existsSync, realpathSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { errorMessage, isLoopback } from "@mesolite/base";
import { adoptionMarkFile, readAdoptionMark } from "@mesolite/service/adoption-mark";
import { bootId } from "@mesolite/member-server/parts";
import { apacheProblem, isManaged, liveContainers, type Observed, readAgent } from "./find-agents.ts";
import { findDaemons, stoppedAgent } from "./find-daemons.ts";
import { isTrusted, localProcesses, orElse, ownerOf, textOf, userName } from "./local-processes.ts";
import type { FoundAgent, FoundDaemon, MachineSurvey, SurveyRequest } from "./machine-survey.ts";
import { ownerProblem } from "./owner-problem.ts";
import { daemonText, listText, printable } from "./survey-lines.ts";
import { isUpDir, upDaemons, upDirOf } from "./up-daemons.ts";
import { upNetwork } from "./up-network.ts";

export async function observe(request: SurveyRequest): Promise<Observed> {
  const processes = localProcesses(request.procDir);
  return { processes, daemons: await findDaemons(request, processes), containers: await liveContainers(request, processes) };
}

/**
 * Finds the installation that `--adopt` takes over. It changes nothing.
 * @param from a directory of `up` or of a daemon. Naming it also accepts the daemons of its owner
 */
export async function surveyMachine(request: SurveyRequest, from?: string): Promise<MachineSurvey> {
  const observed = await observe(request);
  const dir = from === undefined ? undefined : (upDirOf(resolve(from)) ?? resolve(from));
  const all = withStopped(request, observed, dir);
  const { chosen, problems } = choose(all, dir);
  const upDir = chosen[0]?.upDir;
  const agents = await Promise.all(workDirsOf(chosen).map((workDir) => readAgent(workDir, observed)));
  const used = agents.filter(({ tasks, volumes }) => tasks.length + volumes > 0);
  const agent = used[0] ?? agents[0];
  const mark = agent && readAdoptionMark(`${agent.workDir}/meta`);
  const retired = agents.filter((one) => one !== agent);
  const daemons = chosen
    .filter(({ name, flags }) => name !== "agent" || !retired.some(({ workDir }) => workDir === flags["work_dir"]))
    .map((daemon) => (daemon.name === "agent" && agent ? withImpliedFlags(daemon, agent) : daemon));
  const { problem: networkProblem, ...network } = upDir === undefined ? {} : await upNetwork(request, upDir, agent);
  for (const daemon of daemons)
    if (daemon.isApache ?? daemon.problem)
      problems.push(`Cannot adopt ${daemonText(daemon)}: ${daemon.problem ?? apacheProblem}`);
  for (const { workDir, problem } of agents) if (problem) problems.push(`Cannot adopt the agent in ${workDir}: ${problem}`);
  if (agent && !mark && isManaged(request, agent.workDir)) problems.push(`${agent.workDir} belongs to a managed machine`);
  if (used.length > 1) problems.push(severalAgents(used));
  if (networkProblem !== undefined) problems.push(networkProblem);
  // The agent of a machine that has lost its directory can be adopted again, but the stores of an `up` are outdated.
  if (mark && (upDir !== undefined || isManaged(request, agent.workDir)))
    problems.push(`${upDir ?? agent.workDir} was already adopted by the machine in ${mark.machineDir}`);
  const others = all.filter((daemon) => !chosen.includes(daemon));
  const notes = [
    ...daemons.filter(({ isPartial }) => isPartial).map(partialNote),
    ...(agent ? agentNotes(request, agent) : []),
    ...retired.map(
      ({ workDir }) => `The agent in ${workDir} has no tasks and no volumes. It is removed, because a machine has one agent`,
    ),
    ...others.map((daemon) => `Not adopted: ${daemonText(daemon)}`),
  ];
  return {
    bootId: bootId(),
    daemons: [...daemons, ...observed.daemons.filter((one) => isZooKeeperOf(daemons, one))],
    upDir,
    agent,
    retiredAgentIds: retired.flatMap(({ id }) => id ?? []),
    ...network,
    problems: [...new Set(problems)].map(printable).concat((agent && ownerProblem(agent, upDir)) ?? []),
    notes: [...new Set(notes)].map(printable),
  };
}

export function workDirsOf(daemons: readonly FoundDaemon[]): string[] {
  const dirs = daemons.flatMap(({ name, flags }) => (name === "agent" ? (flags["work_dir"] ?? []) : []));
  return [...new Set(dirs)].filter((dir) => existsSync(`${dir}/meta`));
}

/** Adds the daemons of which only a directory is left. */
function withStopped(request: SurveyRequest, observed: Observed, from: string | undefined): FoundDaemon[] {
  const daemons = observed.daemons.filter(({ name }) => name !== "zookeeper");
  const add = (dir: string): void => {
    const upDir = isUpDir(dir) ? dir : upDirOf(dir);
    const known = upDir === undefined ? workDirsOf(daemons) : daemons.map((one) => one.upDir);
    if (known.some((one) => isSameDir(one, upDir ?? dir))) return;
    const origin = {
      uid: ownerOf(upDir === undefined ? `${dir}/meta` : `${upDir}/agent-flags.json`) ?? ownerOf(dir) ?? 0,
      isPartial: true,
      env: {},
    };
    try {
      if (upDir !== undefined) daemons.push(...upDaemons(request, origin, [`--dir=${upDir}`], {}, dirname(upDir)));
      else if (existsSync(`${dir}/meta`)) daemons.push(stoppedAgent(request, origin, dir));
    } catch (error) {
      daemons.push({ ...origin, name: "master", upDir, flags: {}, problem: errorMessage(error) });
    }
  };
  // The containers come first, because they show how the agent spelled a path that has a symlink.
  for (const workDir of new Set(observed.containers.map((one) => one.workDir))) add(workDir);
  if (from !== undefined) add(from);
  else if (daemons.length === 0 && isUpDir(resolve("var"))) add(resolve("var"));
  else if (!daemons.some(({ name }) => name === "agent") && !existsSync(adoptionMarkFile(`${packagedWorkDir}/meta`)))
    add(packagedWorkDir);
  return daemons;
}

const packagedWorkDir = "/var/lib/mesos";

function dirOf({ upDir, flags }: FoundDaemon): string | undefined {
  return upDir ?? flags["work_dir"] ?? flags["data_dir"];
}

function isSameDir(a: string | undefined, b: string): boolean {
  return a === b || (a !== undefined && orElse(false, () => realpathSync(a) === realpathSync(b)));
}

function choose(all: readonly FoundDaemon[], from: string | undefined): { chosen: readonly FoundDaemon[]; problems: string[] } {
  const refuse = (problem: string) => ({ chosen: [], problems: [problem] });
  const named = from === undefined ? [] : all.filter((daemon) => isSameDir(dirOf(daemon), from));
  if (from !== undefined && named.length === 0)
    return refuse(
      `--adopt-dir ${from}: expected a directory of \`mesolite up\`, or the work directory of an agent or a running master`,
    );
  // A Marathon that uses ZooKeeper has not created its directory.
  const owner = from === undefined ? undefined : (ownerOf(from) ?? ownerOf(dirname(from)));
  // Root has written the command line of a system unit, whichever user runs it.
  const isAccepted = ({ uid, unit }: FoundDaemon): boolean => isTrusted(uid) || unit !== undefined || uid === owner;
  const isBeside = (daemon: FoundDaemon): boolean =>
    from === undefined || (!daemon.upDir && named.every(({ upDir, name }) => !upDir && name !== daemon.name));
  const wanted = all.filter((daemon) => named.includes(daemon) || isBeside(daemon));
  const chosen = wanted.filter(isAccepted);
  const foreign = wanted.find((daemon) => !isAccepted(daemon));
  if (foreign && (from === undefined || chosen.length === 0))
    return refuse(
      `The user ${userName(foreign.uid)} owns ${daemonText(foreign)}. Its flags and apps would get the privileges of root. If you trust them, add --adopt-dir ${dirOf(foreign) ?? "DIR"}`,
    );
  if (chosen.length === 0)
    return refuse("This machine has no daemons or tasks to adopt. For a stopped `mesolite up` or agent, add --adopt-dir DIR");
  const isRival = (a: FoundDaemon, b: FoundDaemon): boolean =>
    a !== b && (a.upDir !== b.upDir || (!a.upDir && a.name === b.name));
  const rivals = new Set(chosen.filter((a) => chosen.some((b) => isRival(a, b))).map(daemonText));
  if (rivals.size === 0) return { chosen, problems: [] };
  return refuse(
    `A machine can adopt only one of these: ${listText([...rivals])}. Choose with --adopt-dir DIR, or stop and disable the others`,
  );
}

/** Detected resources stay detected, so that they follow the hardware. */
function withImpliedFlags(daemon: FoundDaemon, agent: FoundAgent): FoundDaemon {
  const { port, runtime_dir, cgroups_root } = agent.flags;
  const fallback = daemon.upDir === undefined ? daemon.isPartial && agent.flags : port && { port };
  return {
    ...daemon,
    flags: { ...fallback, ...daemon.flags, ...(runtime_dir && { runtime_dir }), ...(cgroups_root && { cgroups_root }) },
  };
}

function isZooKeeperOf(daemons: readonly FoundDaemon[], { name, flags: { clientPort } }: FoundDaemon): boolean {
  const urls = daemons.flatMap(({ flags }) => [flags["zk"] ?? "", flags["master"] ?? ""]);
  const texts = urls.map((url) => (url.startsWith("file://") ? textOf(url.slice("file://".length)) : url));
  return name === "zookeeper" && texts.some((url) => url.startsWith("zk://") && url.split(/[:,/]/).includes(clientPort ?? ""));
}

function severalAgents(agents: readonly FoundAgent[]): string {
  const [first, ...rest] = agents.map(({ hostname, workDir }) => hostname ?? workDir);
  return `A machine has one agent, but ${agents.length} agents have tasks or volumes. Move everything to ${first}: run \`mesolite drain HOST --move-volumes\` for ${listText(rest)}, and delete the copies that \`mesolite volumes\` still lists there`;
}

function partialNote(daemon: FoundDaemon): string {
  return `Not all flags of ${daemonText(daemon)} are recorded. If the plan lacks one, add it after "--"`;
}

function agentNotes(
  { ip = "" }: SurveyRequest,
  { workDir, uid, hostname = "", tasks, uncheckpointedTasks }: FoundAgent,
): string[] {
  const notes = [`Sandboxes and volumes stay in ${workDir}. Do not move or delete it`];
  if (/^\/(tmp|run|dev\/shm)\//.test(workDir)) notes.push(`A reboot may empty ${workDir}. Back up its volumes, or move them`);
  if (!isTrusted(uid))
    notes.push(`The agent runs as root, but its files still belong to ${userName(uid)}. Run only trusted apps as that user`);
  for (let dir = workDir; dir !== "/" && process.getuid?.() === 0; dir = dirname(dir))
    if ((statSync(dir).mode & 1) === 0)
      notes.push(`Tasks of other users cannot reach their sandboxes until you run: chmod o+x ${dir}`);
  if (uncheckpointedTasks.length > 0)
    notes.push(
      `The frameworks of these tasks do not checkpoint, so they do not survive a restart of the agent: ${listText(uncheckpointedTasks)}`,
    );
  if (isLoopback(hostname) && !isLoopback(ip) && tasks.length > 0)
    notes.push(
      `Running tasks keep their host ports at ${hostname}. Before you add a machine, restart the apps that use host ports`,
    );
  return notes;
}
