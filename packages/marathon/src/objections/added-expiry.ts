import type { Objection } from "@mesolite/api";
import { isWithin } from "../runspec/path-id.ts";
import { appsWithin } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import { allVolumes } from "../volumes/list-volumes.ts";
import type { ReviewedChange } from "./reviewed-change.ts";

/** An expiry destroys data, so it needs consent unless it came with the project. Retained volumes count as a project. */
export function* addedExpiries({ state, projects }: Pick<ReviewedChange, "state" | "projects">): Sliced<readonly Objection[]> {
  const found: Objection[] = [];
  for (const [id, { expiresInSeconds }] of projects) {
    if (!expiresInSeconds || state.projects.expiries.get(id)) continue;
    const hasData = [...allVolumes(state)].some((one) => one.state !== "deleting" && isWithin(one.name ?? one.appId, id));
    const text = `${id} already exists, and has no expiry. With one, it would be removed with its volumes and secrets. For a preview, choose another name with -p. To let this project expire, add --accept-data-loss.`;
    if (hasData || appsWithin(state.root, id).length > 0) found.push({ code: "expiryAdded", id, text, consent: "dataLoss" });
    yield 10;
  }
  return found;
}
