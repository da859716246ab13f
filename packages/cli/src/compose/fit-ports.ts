import type { PortPlan } from "@mesolite/api";
import { isSameJson } from "@mesolite/base";
import { type ConvertedProject, portRequestsOf, problemLine, withPlannedPorts } from "@mesolite/compose";
import { fromMarathon, marathonAt } from "../cluster/request.ts";
import { cleanText, writeErr } from "../terminal/print.ts";

interface PendingPlan {
  readonly body: object;
  readonly ports: Promise<PortPlan["ports"]>;
}

/** @param earlier is reused if it is for the same ports */
export function planPorts(project: ConvertedProject, marathon: string, earlier?: PendingPlan): PendingPlan {
  const body = { group: project.group.id, ports: portRequestsOf(project) };
  if (earlier && isSameJson(earlier.body, body)) return earlier;
  if (body.ports.length === 0) return { body, ports: Promise.resolve([]) };
  const request = marathonAt(marathon).write<PortPlan>("POST", "/v2/services::plan", { body, isReadOnly: true });
  return { body, ports: fromMarathon(marathon, request).then((response) => response.body.ports) };
}

/** Replaces the published ports that the cluster cannot provide, and says so at their lines. @throws CommandError */
export async function fitPorts(project: ConvertedProject, marathon: string, earlier: PendingPlan): Promise<ConvertedProject> {
  const { apps, problems } = withPlannedPorts(project, await planPorts(project, marathon, earlier).ports);
  for (const problem of problems) writeErr(`${cleanText(problemLine(problem))}\n`);
  return { ...project, group: { ...project.group, apps } };
}
