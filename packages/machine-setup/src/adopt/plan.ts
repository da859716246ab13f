/** Decides what an adoption does to the cluster as a whole, from facts that the caller has collected. */
import type { AdoptionFacts } from "@mesolite/api";
import { oneLine } from "@mesolite/base";
import { marathonPrincipal, type SettingValues } from "@mesolite/membership";

export interface OldFramework {
  readonly id: string;
  readonly name: string;
  readonly user: string;
  readonly principal?: string | undefined;
  readonly roles: readonly string[];
  readonly checkpoint: boolean;
  readonly failoverSeconds: number;
  readonly tasks: number;
}

export interface OldCluster {
  readonly masters: readonly { readonly ip: string; readonly port: number }[];
  readonly agents: readonly { readonly hostname: string; readonly isApache: boolean }[];
  /** Undefined if no master has listed them. */
  readonly frameworks: readonly OldFramework[] | undefined;
  readonly marathonId: string | undefined;
  readonly hasLocalMarathon: boolean;
  readonly hasRegistry: boolean;
  readonly usesZooKeeper: boolean;
  /** The numbers of stored things, by their name in the plan. */
  readonly counts: Readonly<Record<string, number>>;
  /** The secrets that were encrypted with another key than this machine's. */
  readonly unreadableSecrets: readonly string[];
  /** The ports of {@link movablePorts} that an app needs, or on which another program of an agent listens. */
  readonly usedPorts: readonly { readonly port: number; readonly by: string }[];
  /** The apps whose labels ask for a proxy, if the cluster has none of Mesolite's. */
  readonly newlyProxiedApps: readonly string[];
  readonly principals: readonly string[];
  readonly hasAcls: boolean;
}

export interface ClusterPlan extends Pick<OldCluster, "masters"> {
  /** Settings of the new cluster. */
  readonly settings: SettingValues;
  /** The account that may take over each framework other than Marathon. */
  readonly frameworks: readonly { readonly id: string; readonly principal: string }[];
  readonly lines: readonly string[];
  /** The things that the operator must do afterwards. */
  readonly todo: readonly string[];
  readonly problems: readonly string[];
}

/** The ports that every managed machine opens, and that no other machine depends on. */
export const movablePorts = [
  { key: "proxy.port", port: 80, instead: 8880 },
  { key: "proxy.https_port", port: 443, instead: 8843 },
  { key: "proxy.admin_port", port: 9090, instead: 8890 },
  { key: "dns.http_port", port: 8123, instead: 8823 },
] as const;

/** The daemons' own defaults, where those of a new cluster could kill an adopted task or cut it off from its clients. */
const lenientSettings = { "agent.enforce_container_disk_quota": "false", "agent.private_ports": "none" };

const migrationGuide = "Replace it with Mesolite's first: see docs/classic/migration.md";
const maxListed = 20;
/** A scheduler that is restarted by hand needs about this long. */
const shortFailoverSeconds = 600;

/** @param chosen the settings that the old flags or the operator have set */
export function planCluster(old: OldCluster, chosen: SettingValues): ClusterPlan {
  const moved = movablePorts.flatMap((row) => {
    const user = old.usedPorts.find(({ port }) => port === row.port);
    return user
      ? [{ ...row, by: user.by, value: Number(chosen[row.key] ?? row.port) === row.port ? row.instead : chosen[row.key] }]
      : [];
  });
  const lenient = Object.entries(lenientSettings).filter(([key]) => !(key in chosen));
  const others = (old.frameworks ?? []).filter(({ id }) => id !== old.marathonId);
  const stored = Object.entries(old.counts).flatMap(([name, count]) => (count > 0 ? `${name}: ${count}` : []));
  const lines = [
    old.usesZooKeeper &&
      "The old masters and Marathons stop leading, on all machines. The old ZooKeeper keeps running, with all its data.",
    `The state is copied, with its history${stored.length > 0 ? ` (${stored.join(", ")})` : ""}.`,
    old.masters.length > 1 && `Masters: ${listed(old.masters.map(({ ip }) => ip))}.`,
    old.agents.length > 0 &&
      `Agents: ${listed(old.agents.map(({ hostname }) => hostname))}. Their tasks keep running, but are not restarted or replaced until their machine has joined.`,
    ...moved.map(
      ({ key, port, value, by }) => `Port ${port} is in use by ${by}, so the cluster gets the setting ${key}=${value}.`,
    ),
    lenient.length > 0 &&
      `So that apps run as before, the cluster gets ${lenient.map((entry) => entry.join("=")).join(" and ")}.`,
    old.newlyProxiedApps.length > 0 &&
      `Warning: the proxy on every machine will serve these apps, because of their HAPROXY_GROUP label: ${listed(old.newlyProxiedApps)}. To prevent that, add -- --proxy.group=none`,
    ...(old.frameworks ?? [])
      .filter(({ checkpoint, tasks }) => !checkpoint && tasks > 0)
      .map(
        ({ name, tasks }) =>
          `Warning: the framework ${oneLine(name, 100)} does not use checkpointing, so it LOSES its tasks (${tasks}).`,
      ),
  ];
  const todo = [
    old.principals.length > 0 &&
      `The old passwords stop working: ${listed(old.principals)}. Create accounts for people and scripts with \`mesolite user add\`.`,
    old.hasAcls &&
      "The old ACLs and their app policies stop applying, and only admin has access. Set policies again with `mesolite team`.",
    old.unreadableSecrets.length > 0 &&
      `This machine lacks the key of these secrets: ${listed(old.unreadableSecrets)}. Set them again, or adopt a machine that has the key first.`,
    !old.frameworks &&
      "No old master has listed its frameworks. Any besides Marathon needs an account with the name of its principal, or else an administrator's.",
    ...others.map(frameworkText),
  ];
  return {
    masters: old.masters,
    settings: Object.fromEntries([...moved.map(({ key, value }) => [key, String(value)] as const), ...lenient]),
    frameworks: others.map((framework) => ({ id: framework.id, principal: accountOf(framework) })),
    lines: present(lines),
    todo: present(todo),
    problems: problemsOf(old),
  };
}

/** The apps of an `up` were never reachable from other computers. */
export function withLocalProxy(plan: ClusterPlan): ClusterPlan {
  const todo = "The proxy still listens only on 127.0.0.1. To publish the apps, run `mesolite config unset proxy.ip`.";
  return { ...plan, settings: { ...plan.settings, "proxy.ip": "127.0.0.1" }, todo: [...plan.todo, todo] };
}

function problemsOf({ agents, frameworks = [], hasLocalMarathon, hasRegistry, marathonId }: OldCluster): string[] {
  const apache = agents.filter(({ isApache }) => isApache).map(({ hostname }) => hostname);
  const hasMarathon = marathonId !== undefined || frameworks.some(({ name }) => name === "marathon");
  return present([
    !hasRegistry && "The old master has no stored registry. Start it once, without --registry=in_memory",
    apache.length > 0 && `The agent of Apache Mesos runs on ${listed(apache)}, and could not join. ${migrationGuide}`,
    hasMarathon &&
      !hasLocalMarathon &&
      "The cluster's Marathon does not run on this machine, so its flags and its secret key are unknown. Run it here too, with the same flags and state. For the original Marathon, see docs/classic/migration.md",
  ]);
}

/** @param agentId the ID of the machine's old agent */
export function planJoin({ id, agent, ports }: AdoptionFacts, agentId: string | undefined): ClusterPlan {
  const instead = "To add the machine without its tasks, stop them and its daemons, and join with --ignore-existing";
  const problems = [
    id === undefined && `The token's cluster was not created with \`mesolite init --adopt\`. ${instead}`,
    id !== undefined && agent === "unknown" && `The agent ${agentId} is of another cluster, or was marked as gone. ${instead}`,
    agent === "registered" && `The agent ${agentId} has already joined, so this machine is probably a copy. ${instead}`,
  ];
  const lines = [
    agent === "unreachable" &&
      "Warning: the agent was unreachable, so its frameworks may kill the tasks that they have replaced.",
  ];
  return { masters: [], frameworks: [], settings: ports, todo: [], lines: present(lines), problems: present(problems) };
}

/** Returns a name that is valid for a user, a team and `mesolite framework config`. */
function accountOf({ principal, name }: OldFramework): string {
  const words = (principal ?? name)
    .toLowerCase()
    .slice(0, 40)
    .match(/[a-z\d]+/g) ?? ["framework"];
  const account = words.join("-");
  return account === marathonPrincipal || account === "admin" ? `${account}-framework` : account;
}

function frameworkText(framework: OldFramework): string {
  const { id, name, user, roles, failoverSeconds } = framework;
  const account = accountOf(framework);
  const teams = [...new Set(roles.filter((role) => role !== "*").map((role) => role.split("/")[0] ?? ""))];
  const fitsTeam =
    teams.length <= 1 && teams.every((team) => /^[a-z\d]+([.-]+[a-z\d]+)*$/.test(team)) && !/^marathon$/i.test(name);
  const runAs = user !== "root" && /^[a-z_][\w-]*$/.test(user) ? user : undefined;
  const options = present(["--role framework", ...teams.map((team) => `--group /${team}`), runAs && `--run-as ${runAs}`]);
  return present([
    `The framework ${oneLine(name, 100)} (${oneLine(id, 100)}) needs credentials. It keeps its tasks if it reconnects with its ID within 24 hours:`,
    `  sudo mesolite user add ${account} ${fitsTeam ? options.join(" ") : "--role admin"}`,
    `  sudo mesolite framework config ${account} --user ${account}`,
    fitsTeam
      ? `Its new tasks then run as ${runAs ?? "nobody"}, under a team's policy. If they need root or the host's files, use --role admin instead.`
      : "Its name or its roles do not fit one team, so that account is an administrator.",
    failoverSeconds < shortFailoverSeconds &&
      `Warning: its failover timeout is ${failoverSeconds} s, so it LOSES its tasks if you stop it before the adoption, or if it does not store its ID.`,
  ]).join("\n");
}

function listed(names: readonly string[]): string {
  const shown = names
    .toSorted()
    .slice(0, maxListed)
    .map((name) => oneLine(name, 100));
  return shown.join(", ") + (names.length > maxListed ? ` and ${names.length - maxListed} more` : "");
}

export function present(texts: readonly (string | false | undefined)[]): string[] {
  return texts.flatMap((text) => text || []);
}
