/** Converts a project again with what only the cluster knows: its network, the deployed volumes, and the volumes of the images. */
import { setTimeout as sleep } from "node:timers/promises";
import type { AppInput, ImageInspection, Team } from "@mesolite/api";
import { ClientError, clusterApiPath } from "@mesolite/client";
import { type ConvertedProject, imageHostsLabel } from "@mesolite/compose";
import { bestEffort, marathonAt, optional } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { chooseNetwork } from "./choose-network.ts";
import { requireOwnGroup } from "./deploy-project.ts";
import { convertReporting } from "./read-compose.ts";

/** Enough for an image of several gigabytes on a slow link. */
const defaultTimeoutMs = 30 * 60_000;
const concurrentImages = 8;

/** @throws CommandError */
export async function fitToCluster(
  file: string,
  project: ConvertedProject,
  marathon: string,
  timeoutMs = defaultTimeoutMs,
): Promise<ConvertedProject> {
  const { input } = project;
  const isSecondStep = input.network?.isFirstStep === true;
  // The constraints that the first step has added must not limit the search for the images.
  const { group } = isSecondStep ? convertReporting({ ...input, cluster: undefined }, true) : project;
  const apps = new Map((await requireOwnGroup(file, project, marathon))?.apps?.map((app) => [app.id, app]));
  const { network: chosen, notes } = await chooseNetwork(file, project, apps, marathon);
  const network = chosen && project.hasNetworksKey ? { ...chosen, granted: await grantedNetworks(group.id, marathon) } : chosen;
  const images = new Map<string, ImageInspection>();
  const untilMs = performance.now() + timeoutMs;
  const queue = (group.apps as readonly AppInput[]).values();
  let isOlderRelease = false;
  const work = async (): Promise<void> => {
    for (const app of queue) {
      const deployed = apps.get(String(app.id));
      const found = await inspect(app, !deployed || imageHostsLabel in deployed.labels, marathon, untilMs);
      if (found === "noRoute") isOlderRelease = true;
      else if (found !== "rejected") images.set(String(app.id), found);
    }
  };
  await withProgress("Inspecting the images", () => Promise.all(Array.from({ length: concurrentImages }, work)));
  const volumes = (await optional(marathonAt(marathon).volumes.list({ app: `/${group.id.split("/")[1]}` }))) ?? [];
  if (!isSecondStep) for (const note of notes) writeErr(`${file}: ${note}\n`);
  const fitted = convertReporting({ ...input, network, cluster: { apps, volumes, images, isOlderRelease } }, isSecondStep);
  for (const { from, to } of fitted.handovers)
    writeErr(
      `${file}: the volume ${from.containerPath} of ${from.appId} becomes ${to}. Its service is stopped during the copy, and the old volume is retained\n`,
    );
  return fitted;
}

async function grantedNetworks(group: string, marathon: string): Promise<readonly string[]> {
  const listed = await bestEffort(
    marathonAt(marathon).connection.get<{ teams?: readonly Partial<Team>[] }>(`${clusterApiPath}/teams`),
  );
  const team = listed?.teams?.find(({ name }) => name === group.split("/")[1]);
  return team?.policy?.networks?.filter((entry) => entry.startsWith("/")) ?? [];
}

async function inspect(
  app: AppInput,
  locate: boolean,
  marathon: string,
  untilMs: number,
): Promise<ImageInspection | "noRoute" | "rejected"> {
  const { id, role, constraints, secrets, container } = app;
  const body = { id, role, constraints, secrets, container: { type: container?.type, docker: container?.docker } };
  const image = container?.docker?.image;
  for (let polls = 0; ; polls++) {
    const request = marathonAt(marathon).write<ImageInspection>("POST", "/v2/images::inspect", { body, query: { locate } });
    // The dry run reports an invalid or forbidden app, with its position in the file.
    if (await request.then(() => false, isRejection)) return "rejected";
    const found = (await optional(request))?.body;
    if (found?.state !== "pending") return found ?? "noRoute";
    if (performance.now() > untilMs)
      throw new CommandError(`${id}: an agent is still pulling ${image}. Nothing was changed; run the command again later`);
    if (polls === 1) writeErr(`${id}: pulling ${image}\n`);
    await sleep(250);
  }
}

function isRejection(error: unknown): boolean {
  return error instanceof ClientError && [400, 403, 422].includes(error.status);
}
