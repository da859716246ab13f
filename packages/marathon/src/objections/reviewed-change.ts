import type { Objection, ProjectOrigin } from "@mesolite/api";
import type { PreparedUpdate } from "../deployments/update-root.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { UploadChecks } from "../model/volume-report.ts";

/** The Compose projects of a request, by the IDs of their groups. */
export type Projects = ReadonlyMap<string, ProjectOrigin>;

/** A valid change, with the state before it. */
export interface ReviewedChange {
  readonly state: MarathonState;
  readonly update: PreparedUpdate;
  readonly projects: Projects;
  readonly canView: CanView;
  readonly principal?: string | undefined;
  readonly uploadChecks?: UploadChecks | undefined;
}

export type Rule = (change: ReviewedChange) => Sliced<readonly Objection[]>;

export function lastSegmentOf(id: string): string {
  return id.slice(id.lastIndexOf("/") + 1);
}
