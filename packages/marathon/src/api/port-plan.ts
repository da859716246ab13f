import { parseListen, type PlannedPort, type PortPlan, portPlanRequestSchema } from "@mesolite/api";
import { accessOf, forbidden } from "../permissions/permissions.ts";
import { violation } from "../runspec/failure.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { readJson } from "../runspec/read-json.ts";
import { planPorts, type WantedPort } from "../services/plan-ports.ts";
import { runSlice, type Sliced } from "../slices.ts";
import { parseBody } from "./parse-body.ts";
import type { Read } from "./request.ts";
import { errorResponse, refusalResponse } from "./responses.ts";

export const getPortPlan: Read = (state, _params, request) => {
  const parsed = parseBody(request);
  if (!parsed.ok) return errorResponse(400, "invalidJson", "Invalid JSON", parsed.error);
  const body = readJson(portPlanRequestSchema, parsed.value ?? {});
  if (!body.ok) return refusalResponse(body.error);
  const wanted: WantedPort[] = [];
  for (const [i, port] of body.value.ports.entries()) {
    const [appId, listen] = [absoluteId(port.appId), parseListen(port.listen)];
    const refusal = forbidden(state, request, "view_apps", appId);
    if (refusal) return refusalResponse(refusal);
    if (!listen)
      return refusalResponse({
        kind: "invalid",
        violations: [violation(`/ports(${i})/listen`, "must be [ADDRESS:]PORT[-PORT][/udp]")],
      });
    wanted.push({ ...port, appId, listen });
  }
  return { status: 200, body: pieces(planPorts(state, absoluteId(body.value.group), wanted, accessOf(state, request))) };
};

/** The server can pause between the pieces of a response, so each slice of the work ends with white space. */
function* pieces(work: Sliced<PlannedPort[]>): Generator<string> {
  let done = runSlice(work);
  for (; !done; done = runSlice(work)) yield " ";
  yield JSON.stringify({ ports: done.value } satisfies PortPlan);
}
