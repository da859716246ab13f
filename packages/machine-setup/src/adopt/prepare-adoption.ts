/** Makes the plan of `init --adopt` or `join --adopt`. It changes nothing. */
import { randomUUID } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { isLoopback } from "@mesolite/base";
import { defaultPorts, machineUrl, parseJoinToken } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import { Catalog, type Flags, orThrow, valuesOfFlags, withoutFlags } from "@mesolite/member-server/parts";
import { checkAdoption } from "../enrollment/join-cluster.ts";
import { checkPorts } from "../setup/preflight.ts";
import { previewMachine } from "../setup/set-up-machine.ts";
import type { PlannedMachine, SetupRequest } from "../setup/setup-request.ts";
import { readElection } from "./fence.ts";
import { inspectCluster } from "./inspect-cluster.ts";
import type { Journal } from "./journal.ts";
import { carriedFlags, type MachineSurvey, surveyLines, surveyMachine } from "./machine/index.ts";
import { generatedFile, oldArtifactDir, oldDaemon, oldElection, oldPath } from "./old-state.ts";
import { type ClusterPlan, movablePorts, planCluster, planJoin, present, withLocalProxy } from "./plan.ts";

type ClusterPart = Pick<Journal, "id" | "plan">;

/** The number of ports after each of ZooKeeper's defaults that are tried. */
const maxPortOffset = 20;

/** @param from the value of `--adopt-dir`. @throws StartError or ClusterError */
export async function prepareAdoption(request: SetupRequest, from: string | undefined): Promise<Journal> {
  const { goal } = request;
  const survey = await surveyMachine(request, from);
  refuseProblems(survey.problems);
  const { id, plan } = await (goal.command === "init" ? prepareInit(request, survey) : prepareJoin(goal.token, survey));
  const isMaster = goal.command === "init" || orThrow(parseJoinToken(goal.token ?? "")).role === "master";
  const flags = { ...keptDefaults(survey, plan), ...(isMaster && { zookeeper: await zookeeperPortFlags(survey) }) };
  const draft: Journal = {
    format: 1,
    command: goal.command,
    phase: "adopting",
    id,
    survey,
    plan,
    flags,
    givenFlags: request.flags,
  };
  const { machine, runsZooKeeper, problems } = await previewMachine(setupRequestOf(request, draft));
  const lines = [
    `This machine becomes the ${machine.role} ${machine.name} at ${machine.ip}.`,
    ...surveyLines(survey),
    ...carriedFlags(survey, request).lines,
    ...machineLines(survey, machine, runsZooKeeper),
    ...survey.notes,
    ...plan.lines,
  ];
  const todo = present([
    goal.command === "init" &&
      `Clients need TLS and an account: Marathon moves to ${machineUrl(machine, "marathon")}, and the master to ${machineUrl(machine, "master")}.`,
    ...plan.todo,
    goal.command === "init" &&
      !survey.network &&
      "Containers can reach each other until `mesolite config set network.isolation true`.",
    oldDaemon(survey, "zookeeper") &&
      "Keep the old ZooKeeper until every machine has joined. Then stop it yourself, unless other programs use it.",
  ]);
  return { ...draft, plan: { ...plan, lines, todo, problems: [...plan.problems, ...problems] } };
}

/** Updates the journal of an interrupted run, because old daemons may have been restarted and the cluster may be another one. */
export async function prepareResumption(request: SetupRequest, journal: Journal, from: string | undefined): Promise<Journal> {
  const { goal } = request;
  if (goal.command === "join" && (await checkAdoption(requiredToken(goal.token), undefined)).id !== journal.id)
    throw new StartError("The token is for another cluster than before. Run `mesolite join --adopt --undo` first");
  const current = await surveyMachine(request, from);
  const daemons = journal.survey.daemons.map((old) => ({
    ...old,
    process: oldDaemon(current, old.name)?.process ?? old.process,
  }));
  return { ...journal, survey: { ...journal.survey, daemons }, givenFlags: request.flags ?? journal.givenFlags };
}

/** Returns the request with which the machine is set up. */
export function setupRequestOf(request: SetupRequest, { survey, plan, flags: chosen, givenFlags }: Journal): SetupRequest {
  const { goal } = request;
  const catalog = new Catalog(request.daemons);
  const given = valuesOfFlags(catalog, givenFlags ?? {});
  const carried = carriedFlags(survey, { ...request, flags: givenFlags }).flags;
  const merged = Object.entries(chosen).map(([name, words]) => {
    const own = carried[name as keyof Flags] ?? [];
    return [name, [...words.filter((word) => !own.some((other) => other.split("=")[0] === word.split("=")[0])), ...own]];
  });
  // The first master has made these flags settings of the cluster. A copy on this machine would override `mesolite config set`.
  const isSetting = (key: string, value: string): boolean =>
    goal.command === "join" && /^(master|marathon|backup)\./.test(key) && !(key in given) && catalog.isShared(key, value);
  const isNew = !existsSync(request.layout.machine);
  const addresses = (["agent", "master"] as const).flatMap((name) => oldDaemon(survey, name)?.flags["ip"] ?? []);
  const oldName = oldDaemon(survey, "master")?.flags["cluster"]?.match(/^[a-z\d][\w.-]{0,63}$/i)?.[0];
  return {
    ...request,
    goal: goal.command === "init" ? { ...goal, clusterName: goal.clusterName ?? (isNew ? oldName : undefined) } : goal,
    ip: request.ip ?? addresses.find((ip) => isNew && !/^(0\.|127\.|::1?$)/.test(ip)),
    flags: withoutFlags(catalog, { ...carried, ...(Object.fromEntries(merged) as Flags) }, isSetting),
    adopted: { ...survey, daemons: survey.daemons.filter(({ name }) => name !== "zookeeper") },
    clusterSettings: plan.settings,
  };
}

export function refuseProblems(problems: readonly string[]): void {
  if (problems.length > 0)
    throw new StartError(
      `This machine cannot be adopted:\n${problems.map((problem) => `  - ${problem}\n`).join("")}Nothing was changed.`,
    );
}

/** @param fence the data of the masters' fence, which is the adoption's ID and the address of its machine */
export function alreadyAdoptedText(fence: string): string {
  return `The machine ${fence.split(" ")[1]} has already adopted this cluster. Finish \`mesolite init --adopt\` there, and run \`mesolite join TOKEN --adopt\` here`;
}

async function prepareInit(request: SetupRequest, survey: MachineSurvey): Promise<ClusterPart> {
  if (!oldDaemon(survey, "master"))
    refuseProblems([
      "It has no master. Run `mesolite init --adopt` on a master first, and then `mesolite join TOKEN --adopt` here",
    ]);
  if (request.goal.command === "init" && request.goal.networkRange && survey.network?.range)
    refuseProblems([`Its containers have addresses in ${survey.network.range}. Remove --network-range`]);
  const election = oldElection(survey, "master");
  const { fence, candidates = [] } = election ? await readElection(election) : {};
  if (fence !== undefined) refuseProblems([alreadyAdoptedText(fence)]);
  const chosen = valuesOfFlags(new Catalog(request.daemons), carriedFlags(survey, request).flags);
  const plan = planCluster(await inspectCluster(survey, candidates), chosen);
  const staysLocal = survey.upDir !== undefined && !("proxy.ip" in chosen) && !isLoopback(request.ip ?? "");
  return { id: randomUUID(), plan: staysLocal ? withLocalProxy(plan) : plan };
}

async function prepareJoin(token: string | undefined, survey: MachineSurvey): Promise<ClusterPart> {
  const facts = await checkAdoption(requiredToken(token), survey.agent?.id);
  const plan = planJoin(facts, survey.agent?.id);
  refuseProblems(plan.problems);
  for (const name of (["master", "marathon"] as const).filter((one) => oldDaemon(survey, one))) {
    const election = oldElection(survey, name);
    // Without its ZooKeeper, a daemon cannot lead either.
    const isFenced = await (election && readElection(election))?.then(
      ({ fence }) => (name === "master" ? fence?.startsWith(`${facts.id} `) : fence !== undefined),
      () => true,
    );
    if (!isFenced)
      refuseProblems([
        `Its ${name} has other state than the one that the token's cluster has adopted. Stop it, or move it to another machine`,
      ]);
  }
  return { id: facts.id ?? "", plan };
}

function requiredToken(token: string | undefined): string {
  if (token !== undefined) return token;
  throw new StartError("join --adopt needs a token. Create one with `mesolite join-token master` or `mesolite join-token agent`");
}

/** Returns flags for the values that the old daemons had without a flag, and that the cluster would change. */
function keptDefaults(survey: MachineSurvey, { settings }: ClusterPlan): Flags {
  const portsOf = (name: "proxy" | "dns"): string[] =>
    movablePorts
      .filter(({ key }) => key.startsWith(name) && key in settings && oldDaemon(survey, name) && !survey.upDir)
      .map(({ key, port }) => `--${key.slice(name.length + 1)}=${port}`);
  const passphrase = generatedFile(survey, "backup-passphrase")?.toString().trim();
  return { proxy: portsOf("proxy"), dns: portsOf("dns"), marathon: passphrase ? [`--backup_passphrase=${passphrase}`] : [] };
}

/** Avoids the ports of the old ZooKeeper. Only a leader listens on its quorum port, so that one follows the election port. */
async function zookeeperPortFlags(survey: MachineSurvey): Promise<string[]> {
  const config = oldPath(oldDaemon(survey, "zookeeper"), "config");
  const named = config && existsSync(config) ? readFileSync(config, "utf8").replace(/#.*/g, "").split(/\D+/).map(Number) : [];
  const shifted = async (ports: Readonly<Record<string, number>>): Promise<string[]> => {
    for (let offset = 0; offset < maxPortOffset; offset++) {
      const listeners = Object.entries(ports).map(([flag, port]) => ({
        daemon: "zookeeper" as const,
        ip: "0.0.0.0",
        port: port + offset,
        flag,
      }));
      if (listeners.some(({ port }) => named.includes(port)) || (await checkPorts(listeners)).length > 0) continue;
      return offset === 0 ? [] : listeners.map(({ flag, port }) => `--${flag}=${port}`);
    }
    return [];
  };
  const { zookeeper, zookeeperQuorum, zookeeperElection } = defaultPorts;
  return [
    ...(await shifted({ port: zookeeper })),
    ...(await shifted({ quorum_port: zookeeperQuorum, election_port: zookeeperElection })),
  ];
}

function machineLines(survey: MachineSurvey, { name, role, ports }: PlannedMachine, runsZooKeeper: boolean): string[] {
  const artifacts = oldArtifactDir(survey);
  return present([
    runsZooKeeper &&
      `A new ZooKeeper server uses the ports ${ports.zookeeper}, ${ports.zookeeperQuorum} and ${ports.zookeeperElection}. Allow them in your firewall.`,
    !oldDaemon(survey, "agent") && `The machine gets an agent. To keep tasks off it, run \`mesolite drain ${name}\` afterwards.`,
    oldDaemon(survey, "agent") && "The adoption cannot be undone once this machine's agent has moved.",
    oldDaemon(survey, "proxy")?.process && "This machine's proxy does not serve until the new one has started.",
    artifacts &&
      (role === "master"
        ? `The files and images in ${artifacts} are copied.`
        : `Warning: the files and images in ${artifacts} are not copied, because the token is for an agent machine.`),
  ]);
}
