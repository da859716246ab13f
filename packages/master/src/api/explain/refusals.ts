import type { FrameworkOffers } from "@mesolite/api";
import type { FrameworkRecord } from "../../state/framework.ts";
import type { ApiContext } from "../../views/context.ts";
import { seesTaskOf } from "./visible-names.ts";

/** Reports what a framework was not allowed to do. The reason quotes a task, so the caller must be allowed to view its tasks. */
export function refusals(context: ApiContext, { id, metrics }: FrameworkRecord): Pick<FrameworkOffers, "refused"> {
  if (!metrics.refusals || !seesTaskOf(context, id)) return {};
  const { count, atMs, message } = metrics.refusals;
  const subject = count === 1 ? "The master refused a request" : `The master refused ${count} requests, the latest`;
  return { refused: { count, atMs, message, text: `${subject} ${Math.round((context.nowMs - atMs) / 1000)} s ago. ${message}` } };
}
