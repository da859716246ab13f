/** The changes of the uploads that named volumes get, and the terms on which an agent places them. */
import { blobPath, type DirectoryQuery, type UploadQuery, type UploadTerms } from "@mesolite/base";
import { putNamed } from "../instances/named-records.ts";
import { artifactUrl } from "../matching/artifact-url.ts";
import { type Deployment, type DeploymentPlan, previousOf } from "../model/deployment.ts";
import { persistenceIdOf } from "../model/reservation.ts";
import type { UploadChecks } from "../model/volume-report.ts";
import type { App } from "../runspec/app/app.ts";
import { namedMountsOf } from "../runspec/app/named-mounts.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { NamedVolumeRecord } from "../state/volume-state.ts";
import { specsOfVolume } from "../state/volume-users.ts";
import type { Turn } from "../turn.ts";

export interface UploadChange {
  readonly app: App;
  readonly containerPath: string;
  readonly record: NamedVolumeRecord;
  readonly sha256: string;
  /** The key in `UploadChecks`. */
  readonly key: string;
  /** The upload of the unfinished deployment that the plan rolls back. */
  readonly undoes: string | undefined;
}

/** A request for the server to send to an agent. */
export interface UploadLookup {
  readonly key: string;
  readonly agentId: string;
  readonly query: UploadQuery | DirectoryQuery;
}

function uploadOf(app: App | null | undefined, name: string): string | undefined {
  return app ? namedMountsOf(app).find((mount) => mount.name === name && mount.upload)?.upload : undefined;
}

/** Returns the new uploads of existing volumes. Call it before the plan is applied. */
export function uploadChanges(state: MarathonState, plan: DeploymentPlan): readonly UploadChange[] {
  const changes = new Map<string, UploadChange>();
  for (const { before, after: app } of state.volumes.named.size > 0 ? Object.values(plan.change.apps) : []) {
    if (!app) continue;
    for (const { name, upload: sha256, containerPath } of namedMountsOf(app)) {
      const record = state.volumes.named.get(name);
      if (sha256 === undefined || !record) continue;
      const [key, old] = [`${record.volumes[0].uuid} ${sha256}`, uploadOf(before, name)];
      // The deployment that this one replaces may not have placed its upload.
      const isInherited = !plan.isReturn && uploadTermsOf(state, name, sha256)?.isRequired;
      if ((old === sha256 && !isInherited) || changes.has(key)) continue;
      const hasBrought = ({ plan: other }: Deployment): boolean =>
        !other.isReturn &&
        [other.change.apps[app.id]?.before, previousOf(other, app.id)].some((one) => uploadOf(one, name) === sha256);
      const undoes = plan.isReturn && state.deployments.ofApps([app.id]).some(hasBrought) ? old : undefined;
      changes.set(key, { app, containerPath, record, sha256, key, undoes });
    }
  }
  return [...changes.values()];
}

export function uploadLookups(state: MarathonState, plan: DeploymentPlan): readonly UploadLookup[] {
  return uploadChanges(state, plan).flatMap(({ app, record, sha256, key, undoes }) => {
    const volume = { role: record.role, persistenceId: persistenceIdOf(record.appId, record.volumes[0]) };
    const uri = artifactUrl(`artifact://${blobPath(app.id, sha256)}`, state.config);
    return undoes
      ? []
      : { key, agentId: record.agent.agentId, query: { volume, uri, earlier: recentUploads(state, record.appId) } };
  });
}

/**
 * Stores the terms with the volume, because a stopped or scheduled app launches long after its deployment.
 * @param checks present if the request has accepted the objections that follow from them
 */
export function recordUploadTerms(turn: Turn, plan: DeploymentPlan, checks: UploadChecks | undefined): void {
  for (const { app, record, sha256, key, undoes } of uploadChanges(turn.state, plan)) {
    const check = checks?.[key];
    const { conflicts, removals } = check?.kind === "compared" ? check : {};
    const requiredBy = checks && !undoes ? { appId: app.id, version: plan.version } : undefined;
    putNamed(turn, {
      ...record,
      upload: { sha256, requiredBy, undoes, overwrites: conflicts?.digest, mayRemove: removals && true },
    });
  }
}

export function uploadTermsOf({ volumes, deployments }: MarathonState, name: string, sha256: string): UploadTerms | undefined {
  const upload = volumes.named.get(name)?.upload;
  if (upload?.sha256 !== sha256) return undefined;
  const { requiredBy, undoes, overwrites, mayRemove } = upload;
  const isRequired = requiredBy && deployments.ofApps([requiredBy.appId]).some(({ plan }) => plan.version === requiredBy.version);
  return { isRequired, undoes, overwrites, mayRemove };
}

/** An agent downloads these to recognize a moved or restored volume, which is rarely more than a few versions behind. */
const maxRecentUploads = 10;

export function recentUploads(state: MarathonState, name: string): readonly string[] {
  const users = specsOfVolume(state, name).slice(0, maxRecentUploads);
  const versions = users.flatMap(({ id }) => [...(state.versions.get(id)?.values() ?? [])].reverse());
  return [...new Set([...users, ...versions].flatMap((app) => uploadOf(app, name) ?? []))].slice(0, maxRecentUploads);
}
