/** Decides whether a project uses the cluster network, and how a deployed project moves to it. */
import { posix } from "node:path";
import type { AppInput, Info } from "@mesolite/api";
import { isComposeService, networkLabels } from "@mesolite/base";
import { clusterApiPath } from "@mesolite/client";
import type { ConvertedProject, DeployedApp, NetworkState } from "@mesolite/compose";
import { fromMarathon, ifAvailable, marathonAt, optional } from "../cluster/request.ts";
import { checkedInfoForProjects } from "../cluster/version-check.ts";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";

interface NetworkChoice {
  readonly network: NetworkState | undefined;
  /** Lines for the user. */
  readonly notes: readonly string[];
}

type Networked = Pick<AppInput, "networks"> | Pick<DeployedApp, "networks">;

const isOnClusterNetwork = ({ networks }: Networked): boolean => networks?.[0]?.name?.startsWith("/") === true;
const isOnBridge = ({ networks }: Networked): boolean => networks?.[0]?.mode === "container/bridge";

/** @param project converted for the cluster network @throws CommandError */
export async function chooseNetwork(
  file: string,
  project: ConvertedProject,
  deployed: ReadonlyMap<string, DeployedApp>,
  marathon: string,
  { network, marathon_config }: Info,
): Promise<NetworkChoice> {
  const hasMoved = [...deployed.values()].some(isOnClusterNetwork);
  if (!network && hasMoved)
    throw new CommandError(
      `${file}: the project is on the cluster network, but Marathon reports no such network. Nothing was changed, because the services would lose their isolation. Run "mesolite doctor"`,
    );
  if (!network || !(network.isReady || hasMoved)) {
    const reason = network
      ? 'the cluster network is not ready; "mesolite cluster status" shows why'
      : 'this cluster has no cluster network; "mesolite init" sets one up, and so does "mesolite up" as root';
    return {
      network: undefined,
      notes: [`services reach only each other's known ports, and "networks" does not isolate them, because ${reason}`],
    };
  }

  const { isolation } = network;
  const apps = project.group.apps as readonly AppInput[];
  const moving = apps.filter((app) => isOnBridge(deployed.get(String(app.id)) ?? {}) && isOnClusterNetwork(app));
  const isInternal = ({ networks }: AppInput): boolean =>
    networks?.every(({ labels }) => labels?.[networkLabels.internal] === "true") === true;
  const hasTwoSteps =
    !hasMoved && moving.length > 0 && (isolation || moving.some(isInternal)) && haveTraffic([...deployed.values()]);
  // A service with "network_mode: none" has no peers, and must never be open.
  const hasPeers = (app: AppInput): boolean =>
    isOnClusterNetwork(app) && !app.networks?.[0]?.name?.startsWith(`${project.group.id}/none/`);
  const isolateLater = hasTwoSteps ? apps.filter(hasPeers).map(({ id }) => String(id)) : [];
  const notes: string[] = [];
  if (moving.length > 0) {
    const effect = hasTwoSteps
      ? " in two steps, so that old and new instances can reach each other. The first restarts its services, and the second restarts those that it isolates"
      : ", which restarts its services once";
    notes.push(`the project moves to the cluster network${effect}. Volumes keep their data`);
    if (isolation) notes.push("after the move, apps outside the project's networks can reach only its published ports");
  }
  if (!hasMoved && apps.some(isOnClusterNetwork)) notes.push(...(await jobNotes(project.group.id, marathon)));
  if (!project.hasNetworksKey) return { network: { isolation, isolateLater }, notes };
  if (!isolation)
    notes.push('only internal networks are isolated, until an administrator runs "mesolite config set network.isolation true"');
  const others = await othersOf(project.group.id, marathon, marathon_config["cluster_api"] === true);
  return { network: { isolation, isolateLater, ...others }, notes };
}

/** Describes the effect of the project's first networks on the existing jobs of its group. */
async function jobNotes(group: string, marathon: string): Promise<string[]> {
  const [joining, outside]: [string[], string[]] = [[], []];
  for (const { id, run, gang } of (await ifAvailable(marathonAt(marathon).jobs.list())) ?? []) {
    if (posix.dirname(`/${id.replaceAll(".", "/")}`) !== group || run.networks[0]?.mode === "container") continue;
    const hasOwnNetwork = run.networks.length > 0 || gang || run.docker?.parameters?.some(({ key }) => /^net(work)?$/.test(key));
    ((run.docker ?? run.ucr) && !hasOwnNetwork ? joining : outside).push(id);
  }
  const notes: string[] = [];
  if (joining.length > 0)
    notes.push(
      `these jobs leave the host network for the project's networks: ${joining.join(", ")}. If one connects to localhost or listens on a port of its machine, set its run.networks to [{mode: host}]`,
    );
  if (outside.length > 0)
    notes.push(
      `these jobs stay outside the project's networks, so under isolation they need published ports: ${outside.join(", ")}`,
    );
  return notes;
}

/** Returns whether one instance of these apps may be using another. */
function haveTraffic(apps: readonly DeployedApp[]): boolean {
  const running = apps.filter(({ instances }) => instances > 0);
  const total = running.reduce((sum, { instances }) => sum + instances, 0);
  return total > 1 && running.some(({ container }) => container?.portMappings?.length);
}

async function othersOf(
  group: string,
  marathon: string,
  hasTeams: boolean,
): Promise<Pick<NetworkState, "teams" | "usedByOthers">> {
  const { connection, services } = marathonAt(marathon);
  const others = (await fromMarathon(marathon, services.list())).filter(({ id }) => posix.dirname(id) !== group);
  const listed =
    hasTeams && posix.dirname(group) === "/"
      ? await optional(connection.get<{ teams: readonly { name: string }[] }>(`${clusterApiPath}/teams`))
      : undefined;
  return {
    teams: new Set(listed?.teams.map(({ name }) => name)),
    usedByOthers: new Set(others.flatMap(({ networks = [] }) => networks.map(({ id }) => id))),
  };
}

/**
 * Checks that the cluster can take the output of `convert`, and warns if that would take a project off the cluster network.
 * @param text a definition as valid JSON
 */
export async function checkConverted(file: string, text: string, marathon: string): Promise<void> {
  const { id, apps } = JSON.parse(text) as { readonly id?: unknown; readonly apps?: unknown };
  if (typeof id !== "string" || !Array.isArray(apps) || !apps.some(isComposeService)) return;
  await ifAvailable(checkedInfoForProjects(marathon));
  const bridged = new Set(apps.flatMap((app?: AppInput) => (app && isComposeService(app) && isOnBridge(app) ? app.id : [])));
  const deployed = await ifAvailable(marathonAt(marathon).groups.get(id));
  if (deployed?.apps?.some((app) => bridged.has(app.id) && isOnClusterNetwork(app)))
    writeErr(
      `${file}: warning: this takes ${id} off the cluster network, and ends its isolation. Apply the Compose file itself, or the output of "mesolite convert --cluster-network"\n`,
    );
}
