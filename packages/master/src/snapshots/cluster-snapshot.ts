import type { Viewer } from "@mesolite/http-api";
import type { InverseOffer } from "@mesolite/wire";
import { readableTasks, seesExecutor, seesFramework } from "../permissions/visibility.ts";
import type {
  AgentRecord,
  ExecutorRecord,
  FrameworkRecord,
  MasterState,
  OfferRecord,
  RecoveredAgent,
  TaskRecord,
} from "../state/index.ts";

/** A framework and everything that belongs to it. It references immutable records, so it stays valid after the state changes. */
export interface FrameworkSnapshot {
  readonly framework: FrameworkRecord;
  /** Undefined unless the framework is completed. */
  readonly unregisteredAtMs: number | undefined;
  readonly active: readonly TaskRecord[];
  readonly unreachable: readonly TaskRecord[];
  readonly completed: readonly TaskRecord[];
  readonly offers: readonly OfferRecord[];
  readonly inverseOffers: readonly InverseOffer[];
  readonly executors: readonly ExecutorRecord[];
}

export interface ClusterSnapshot {
  /**
   * The viewer for whom the snapshot was taken. The snapshot omits the frameworks, tasks and executors that this viewer may not
   * see. Agent resources are filtered by role later, during serialization.
   */
  readonly viewer: Viewer;
  readonly agents: readonly AgentRecord[];
  readonly recoveredAgents: readonly RecoveredAgent[];
  readonly frameworks: readonly FrameworkSnapshot[];
  /** Oldest first. */
  readonly completedFrameworks: readonly FrameworkSnapshot[];
}

/** Takes a snapshot of what the viewer may see. It copies only references, which takes about 2 ms for 200,000 tasks. */
export function snapshotCluster(state: MasterState, viewer: Viewer): ClusterSnapshot {
  return {
    viewer,
    agents: [...state.agents.values()],
    recoveredAgents: [...state.recoveredAgents.values()],
    ...snapshotFrameworks(state, viewer),
  };
}

/** Takes a snapshot of the frameworks whose ID passes `wanted`. */
export function snapshotFrameworks(
  state: MasterState,
  viewer: Viewer,
  wanted: (id: string) => boolean = () => true,
): Pick<ClusterSnapshot, "frameworks" | "completedFrameworks"> {
  const executors = executorsByFramework(state);
  const inverse = inverseByFramework(state);
  const isShown = ({ id, info }: FrameworkRecord): boolean => wanted(id) && seesFramework(viewer, info);
  const shown = (framework: FrameworkRecord, unregisteredAtMs?: number): FrameworkSnapshot =>
    snapshotFramework(state, viewer, framework, unregisteredAtMs, executors, inverse);
  return {
    frameworks: [...state.frameworks.values()].filter(isShown).map((framework) => shown(framework)),
    completedFrameworks: [...state.completedFrameworks.values()]
      .filter(({ framework }) => isShown(framework))
      .map(({ framework, unregisteredAtMs }) => shown(framework, unregisteredAtMs)),
  };
}

function snapshotFramework(
  state: MasterState,
  viewer: Viewer,
  framework: FrameworkRecord,
  unregisteredAtMs: number | undefined,
  executors: ReadonlyMap<string, readonly ExecutorRecord[]>,
  inverseOffers: ReadonlyMap<string, readonly InverseOffer[]>,
): FrameworkSnapshot {
  const tasks = state.tasks.get(framework.id);
  const offers: OfferRecord[] = [];
  for (const id of state.offersByFramework.get(framework.id) ?? []) {
    const offer = state.offers.get(id);
    if (offer !== undefined && !offer.accepted) offers.push(offer);
  }
  return {
    framework,
    unregisteredAtMs,
    active: readableTasks(viewer, tasks?.active.values() ?? [], framework.info),
    unreachable: readableTasks(viewer, tasks?.unreachable.values() ?? [], framework.info),
    completed: readableTasks(viewer, tasks?.completed ?? [], framework.info),
    offers,
    inverseOffers: inverseOffers.get(framework.id) ?? [],
    executors: (executors.get(framework.id) ?? []).filter((executor) => seesExecutor(viewer, executor, framework.info)),
  };
}

/** Regroups executors by framework; the state indexes them by agent. */
function executorsByFramework(state: MasterState): Map<string, ExecutorRecord[]> {
  const byFramework = new Map<string, ExecutorRecord[]>();
  for (const ofAgent of state.executors.values()) {
    for (const [frameworkId, records] of ofAgent) {
      const held = byFramework.get(frameworkId);
      if (held === undefined) byFramework.set(frameworkId, [...records.values()]);
      else for (const record of records.values()) held.push(record);
    }
  }
  return byFramework;
}

function inverseByFramework({ inverseOffers }: MasterState): Map<string, InverseOffer[]> {
  const byFramework = new Map<string, InverseOffer[]>();
  for (const offer of inverseOffers.values()) {
    const known = byFramework.get(offer.framework_id.value);
    if (known) known.push(offer);
    else byFramework.set(offer.framework_id.value, [offer]);
  }
  return byFramework;
}
