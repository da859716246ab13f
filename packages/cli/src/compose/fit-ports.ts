import type { PortPlan } from "@mesolite/api";
import { type ConvertedProject, portRequestsOf, problemLine, withPlannedPorts } from "@mesolite/compose";
import { marathonAt, optional } from "../cluster/request.ts";
import { cleanText, writeErr } from "../terminal/print.ts";

/** Replaces the published ports that the cluster cannot provide, and says so at their lines. @throws CommandError */
export async function fitPorts(project: ConvertedProject, marathon: string): Promise<ConvertedProject> {
  const body = { group: project.group.id, ports: portRequestsOf(project) };
  const response =
    body.ports.length === 0
      ? undefined
      : await optional(marathonAt(marathon).write<PortPlan>("POST", "/v2/services::plan", { body, isReadOnly: true }));
  const { apps, problems } = withPlannedPorts(project, response?.body.ports);
  for (const problem of problems) writeErr(`${cleanText(problemLine(problem))}\n`);
  return { ...project, group: { ...project.group, apps } };
}
