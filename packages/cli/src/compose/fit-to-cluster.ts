/** Converts a project again with what only the cluster knows: its network, the deployed volumes, and the images. */
import type { AppInput, AppList, Team } from "@mesolite/api";
import { clusterApiPath } from "@mesolite/client";
import { type ConvertedProject, type DeployedApp, findTraefik, type Inspect, withRouterLabels } from "@mesolite/compose";
import { attempt, fromMarathon, ifAvailable, marathonAt, optional } from "../cluster/request.ts";
import { checkedInfoForProjects } from "../cluster/version-check.ts";
import { mountInputFor } from "../files/mount-input.ts";
import { AgentInspector } from "../image/agent-inspector.ts";
import type { ImageOptions } from "../image/image-options.ts";
import { chooseImages } from "../image/project-images.ts";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";
import { chooseNetwork } from "./choose-network.ts";
import { fitPorts, planPorts } from "./fit-ports.ts";
import type { ProjectOptions } from "./project-options.ts";
import { convertReporting } from "./read-compose.ts";
import { statSecret } from "./stat-secret.ts";

/** Enough for an image of several gigabytes on a slow link. */
const defaultTimeoutMs = 30 * 60_000;

/** @throws CommandError */
export async function fitToCluster(
  file: string,
  project: ConvertedProject,
  marathon: string,
  timeoutMs = defaultTimeoutMs,
  options: ImageOptions & Pick<ProjectOptions, "expires"> = {},
): Promise<ConvertedProject> {
  const { input, group } = project;
  const info = await fromMarathon(marathon, checkedInfoForProjects(marathon));
  const apps = await deployedApps(group.id, marathon);
  const { network: chosen, notes } = await chooseNetwork(file, project, apps, marathon, info);
  const network = chosen && project.hasNetworksKey ? { ...chosen, granted: await grantedNetworks(group.id, marathon) } : chosen;
  // A Traefik that is deployed later must not remove the project's routes.
  const isRouted = apps.values().some(({ compose }) => compose?.translatesTraefik);
  const traefikApp = isRouted ? undefined : await traefikAppOf(group, marathon);
  const inspector = new AgentInspector(marathon, timeoutMs);
  const inspectorOf = (id: string): Inspect => {
    const deployed = apps.get(id);
    return inspector.of(
      group.apps.find((app) => app["id"] === id) as AppInput,
      !deployed || deployed.compose?.imageHosts !== undefined,
    );
  };
  const kept = (await optional(marathonAt(marathon).volumes.keptImages(group.id))) ?? [];
  const portPlan = planPorts(project, marathon);
  const [pins, mounts] = await Promise.all([
    chooseImages(project, { marathon, apps, kept, inspectorOf }, options),
    mountInputFor(project, marathon),
    portPlan.ports,
  ]);
  const images = new Map([...pins].flatMap(([id, { inspection }]) => (inspection ? [[id, inspection] as const] : [])));
  const volumes = (await optional(marathonAt(marathon).volumes.list({ app: `/${group.id.split("/")[1]}` }))) ?? [];
  for (const note of notes) writeErr(`${file}: ${note}\n`);
  const fitted = convertReporting(
    {
      ...input,
      ...mounts,
      statSecret,
      network,
      cluster: { apps, volumes, images, pins, traefikApp },
    },
    false,
  );
  const overridden = fitted.origin?.overriddenVariables ?? [];
  if (overridden.length > 0) writeErr(`${group.id} has stored values that override .env: ${overridden.join(", ")}\n`);
  const origin = fitted.origin && { ...fitted.origin, expiresInSeconds: options.expires };
  return fitPorts({ ...fitted, origin }, marathon, portPlan);
}

/** @throws CommandError */
async function deployedApps(group: string, marathon: string): Promise<ReadonlyMap<string, DeployedApp>> {
  const outcome = await attempt(marathonAt(marathon).groups.get(group));
  if (outcome.kind === "failed") {
    const advice = ". To deploy the project in your team's group, add --group TEAM";
    throw new CommandError(outcome.message + (outcome.isForbidden ? advice : ""));
  }
  return new Map(outcome.kind === "found" ? outcome.value.apps?.map((app) => [app.id, app]) : []);
}

/** Sends no request for a project without Traefik's labels. */
async function traefikAppOf({ id, apps }: ConvertedProject["group"], marathon: string): Promise<string | undefined> {
  const labelled = withRouterLabels(apps);
  if (labelled.length === 0) return undefined;
  const listed = await fromMarathon(marathon, marathonAt(marathon).connection.get<AppList>("/v2/apps"));
  return findTraefik(id, labelled, listed.apps);
}

async function grantedNetworks(group: string, marathon: string): Promise<readonly string[]> {
  const listed = await ifAvailable(
    marathonAt(marathon).connection.get<{ teams?: readonly Partial<Team>[] }>(`${clusterApiPath}/teams`),
  );
  const team = listed?.teams?.find(({ name }) => name === group.split("/")[1]);
  return team?.policy?.networks?.filter((entry) => entry.startsWith("/")) ?? [];
}
