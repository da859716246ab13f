/**
 * The state of an original Marathon as one of ours: bytes in, records out. Nothing that runs is to
 * notice: the tasks keep their ids, and the framework its own.
 */
import { err, ok, type Result } from "@mesolite/base";
import { FrameworkID } from "@mesolite/wire";
import type { DeploymentPlan } from "../model/deployment.ts";
import type { Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { diffRoots, emptyRoot, type Root } from "../runspec/root.ts";
import type { RootVersion, TaskFailure } from "../state/marathon-state.ts";
import type { RetainedVolumes } from "../state/volume-state.ts";
import type { OldDefaults } from "./old-app.ts";
import { OldApps } from "./old-apps.ts";
import { takeDeployments } from "./old-deployments.ts";
import { takeFailures } from "./old-failures.ts";
import { type OldHistory, readHistory } from "./old-history.ts";
import { takeInstances } from "./old-instances.ts";
import { groupNodes, type OldNode, type OldNodes, type OldVersion, readOldVersion } from "./old-storage.ts";
import type { Remark } from "./remark.ts";
import { remarkOnApps, remarkOnCategories } from "./remarks-on-apps.ts";

export interface Takeover {
  /**
   * Undefined when no master knows that Marathon, or one has removed it: then nothing of it runs.
   */
  readonly frameworkId: string | undefined;
  readonly from: OldVersion;
  readonly root: Root;
  /** All that are kept of the present apps. */
  readonly versions: readonly App[];
  readonly rootVersions: readonly RootVersion[];
  readonly instances: readonly Instance[];
  /** The volumes of instances that are not taken over. */
  readonly retained: readonly RetainedVolumes[];
  readonly deployments: readonly DeploymentPlan[];
  readonly failures: readonly TaskFailure[];
  readonly remarks: readonly Remark[];
}

/** @returns an error when nothing at all can be taken over */
export function takeOver(old: OldNodes, defaults: OldDefaults): Result<Takeover> {
  const from = readOldVersion(old);
  if (!from.ok) return from;
  const nodes = groupNodes(old);
  const nodesOf = (category: string): readonly OldNode[] => nodes.filter((node) => node.category === category);
  const remarks: Remark[] = [];
  const frameworkId = oldFrameworkId(nodesOf("framework-id").map(({ data }) => data));
  if (frameworkId === undefined) remarks.push(startsAnew);
  if (!from.value.hasRoles) remarks.push(hasRole(defaults.role));
  const apps = new OldApps([...nodesOf("apps"), ...nodesOf("pods")], defaults);
  const history = readHistory(nodesOf("group"), apps, remarks);
  const root = history?.roots.get(history.present.versionMs);
  if (!history || !root) return err("cannot read the root group, so no apps can be migrated");
  remarkOnApps(history.present, apps, remarks);
  remarkOnCategories(nodes, remarks);
  const all = [...root.apps.values()].flatMap((app) => apps.versionsOf(app));
  return ok({
    frameworkId,
    from: from.value,
    root,
    versions: all.filter((app): app is App => typeof app !== "string"),
    rootVersions: changesOf(history),
    ...takeInstances(nodesOf("instance"), { root, apps, frameworkId, defaultRole: defaults.role, remarks }),
    deployments: takeDeployments(nodesOf("deployment"), history.roots, remarks),
    failures: takeFailures(nodesOf("taskFailures"), root, remarks),
    remarks,
  });
}

const startsAnew: Remark = {
  kind: "differs",
  about: "framework",
  text: "no framework ID is stored, so no tasks can be running: all apps will launch new tasks",
};

function hasRole(role: string): Remark {
  const text = `their role is set to "${role}" from --mesos_role, because Marathon did not store roles before version 1.9`;
  return { kind: "differs", about: "apps", text };
}

/**
 * @param nodes data of all that is below `framework-id`; undefined when that Marathon is not
 * registered
 */
export function oldFrameworkId(nodes: readonly Uint8Array[]): string | undefined {
  const data = nodes.find(({ length }) => length > 0);
  try {
    return data && FrameworkID.decode(data).value;
  } catch {
    return undefined;
  }
}

function changesOf({ roots }: OldHistory): RootVersion[] {
  const all = [...roots.values()];
  return all.map((root, i) => ({
    version: root.version,
    change: diffRoots(all[i - 1] ?? emptyRoot(root.version), root),
  }));
}
