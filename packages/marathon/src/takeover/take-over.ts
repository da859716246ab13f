/**
 * The state of an Apache Marathon, converted to Mesolite's records without any IO. Running tasks must not be affected, so the
 * task IDs and the framework ID are preserved.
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
import { importDeployments } from "./old-deployments.ts";
import { importFailures } from "./old-failures.ts";
import { type OldHistory, readHistory } from "./old-history.ts";
import { importInstances } from "./old-instances.ts";
import { groupNodes, type OldNode, type OldNodes, type OldVersion, readOldVersion } from "./old-storage.ts";
import type { ImportWarning } from "./import-warning.ts";
import { warnAboutApps, warnAboutCategories } from "./app-warnings.ts";

export interface Takeover {
  /**
   * Undefined if the old Marathon never registered, or if a master removed its framework. In both cases it has no running tasks.
   */
  readonly frameworkId: string | undefined;
  readonly from: OldVersion;
  readonly root: Root;
  /** All stored versions of the current apps. */
  readonly versions: readonly App[];
  readonly rootVersions: readonly RootVersion[];
  readonly instances: readonly Instance[];
  /** The volumes of the instances that are not imported. */
  readonly retained: readonly RetainedVolumes[];
  readonly deployments: readonly DeploymentPlan[];
  readonly failures: readonly TaskFailure[];
  readonly warnings: readonly ImportWarning[];
}

/** @returns an error if nothing can be imported */
export function takeOver(old: OldNodes, defaults: OldDefaults): Result<Takeover> {
  const from = readOldVersion(old);
  if (!from.ok) return from;
  const nodes = groupNodes(old);
  const nodesOf = (category: string): readonly OldNode[] => nodes.filter((node) => node.category === category);
  const warnings: ImportWarning[] = [];
  const frameworkId = oldFrameworkId(nodesOf("framework-id").map(({ data }) => data));
  if (frameworkId === undefined) warnings.push(noFrameworkIdWarning);
  if (!from.value.hasRoles) warnings.push(defaultRoleWarning(defaults.role));
  const apps = new OldApps([...nodesOf("apps"), ...nodesOf("pods")], defaults);
  const history = readHistory(nodesOf("group"), apps, warnings);
  const root = history?.roots.get(history.present.versionMs);
  if (!history || !root) return err("cannot read the root group, so no apps can be migrated");
  warnAboutApps(history.present, apps, warnings);
  warnAboutCategories(nodes, warnings);
  const all = [...root.apps.values()].flatMap((app) => apps.versionsOf(app));
  return ok({
    frameworkId,
    from: from.value,
    root,
    versions: all.filter((app): app is App => typeof app !== "string"),
    rootVersions: changesOf(history),
    ...importInstances(nodesOf("instance"), { root, apps, frameworkId, defaultRole: defaults.role, warnings }),
    deployments: importDeployments(nodesOf("deployment"), history.roots, warnings),
    failures: importFailures(nodesOf("taskFailures"), root, warnings),
    warnings,
  });
}

const noFrameworkIdWarning: ImportWarning = {
  kind: "differs",
  about: "framework",
  text: "no framework ID is stored, so there are no running tasks to import. All apps will launch new tasks",
};

function defaultRoleWarning(role: string): ImportWarning {
  const text = `the role of these apps is set to "${role}" from --mesos_role, because Marathon did not store roles before version 1.9`;
  return { kind: "differs", about: "apps", text };
}

/**
 * @param nodes the data of all nodes below `framework-id`
 * @returns undefined if the old Marathon is not registered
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
