import type { AppSummary, Explanation, ReleaseList } from "@mesolite/api";
import { scopeOf } from "../change/find-app.ts";
import { ifAvailable, marathonAt, optional } from "../cluster/request.ts";
import { releaseTable } from "../rollout/releases.ts";
import { sections, table } from "../terminal/listing.ts";
import { appReport } from "./app-report.ts";
import { hasProblem } from "./has-problem.ts";

export interface GroupExplanation extends ReleaseList {
  readonly groupId: string;
  readonly apps: readonly AppSummary[];
  /** The explanations of the apps that have a problem, data outside volumes, or recently failed requests. */
  readonly problems: readonly Explanation[];
}

/** Each explanation is a request that queries the master and the agents. */
const maxExplained = 20;
const maxReleases = 3;

/** Returns undefined if there is no such group, or if Marathon keeps no releases. */
export async function explainGroup(name: string, marathon: string): Promise<GroupExplanation | undefined> {
  const client = marathonAt(marathon);
  const { id: groupId } = scopeOf(name);
  const list = await ifAvailable(client.releases.list(groupId));
  if (!list?.releases) return undefined;
  const apps = (await optional(client.apps.summaries({ app: groupId }))) ?? [];
  const suspects = apps.toSorted((a, b) => Number(!a.reason) - Number(!b.reason)).slice(0, maxExplained);
  const explained = await Promise.all(suspects.map(({ id }) => optional(client.apps.explain(id))));
  return {
    groupId,
    ...list,
    apps,
    problems: explained.flatMap((one) => (one && (hasProblem(one) || failsRequests(one) || hasLooseData(one)) ? one : [])),
  };
}

function hasLooseData({ causes }: Explanation): boolean {
  return causes.some(({ kind }) => kind === "dataOutsideVolumes" || kind === "dataOfEndedTask");
}

/** The requests that a route's rules reject are not the service's failures. */
function failsRequests({ failedRequests = [] }: Explanation): boolean {
  return failedRequests.some(({ reason }) => !["address_denied", "rate_limited", "body_too_large"].includes(reason));
}

export function groupHasProblem({ releases: [newest], problems }: GroupExplanation): boolean {
  return problems.some(hasProblem) || (newest !== undefined && newest.outcome !== "succeeded");
}

export function groupReport({ groupId, releases, rollbackTarget, apps, problems }: GroupExplanation, nowMs: number): string {
  const rows = apps.map(({ id, state, running, instances }) => [id, state, `${running}/${instances}`]);
  return sections(
    releaseTable(groupId, releases.slice(0, maxReleases)),
    table(["APP", "STATE", "RUNNING"], rows) || `${groupId} has no apps.\n`,
    ...problems.map((problem) => appReport(problem, nowMs)),
    apps.some(({ state }) => state === "suspended") ? `To undo "mesolite stop", run "mesolite start ${groupId}".\n` : "",
    rollbackTarget === undefined ? "" : `To return to release ${rollbackTarget}, run "mesolite rollback ${groupId}".\n`,
  );
}
