import type { Viewer } from "@mesolite/http-api";
import type { InverseOffer } from "@mesolite/wire";
import { visibleTasks, seesExecutor, seesFramework } from "../permissions/visibility.ts";
import type {
  AgentRecord,
  ExecutorRecord,
  FrameworkRecord,
  MasterState,
  OfferRecord,
  RecoveredAgent,
  TaskRecord,
} from "../state/index.ts";

/** One framework with all that belongs to it, as references to immutable records: may be read after the state has moved on. */
export interface FrameworkSnapshot {
  readonly framework: FrameworkRecord;
  /** Undefined while it is not completed. */
  readonly unregisteredAtMs: number | undefined;
  readonly active: readonly TaskRecord[];
  readonly unreachable: readonly TaskRecord[];
  readonly completed: readonly TaskRecord[];
  readonly offers: readonly OfferRecord[];
  readonly inverseOffers: readonly InverseOffer[];
  readonly executors: readonly ExecutorRecord[];
}

export interface ClusterSnapshot {
  /** Who looks: frameworks, tasks and executors that he may not see are not in here. What roles have of an agent is left out when it is shown. */
  readonly viewer: Viewer;
  readonly agents: readonly AgentRecord[];
  readonly recoveredAgents: readonly RecoveredAgent[];
  readonly frameworks: readonly FrameworkSnapshot[];
  /** Oldest first. */
  readonly completedFrameworks: readonly FrameworkSnapshot[];
}

/** What somebody may see of the cluster at this moment. Copies references only: some 2 ms for 200,000 tasks. */
export function snapshotCluster(state: MasterState, viewer: Viewer): ClusterSnapshot {
  return {
    viewer,
    agents: [...state.agents.values()],
    recoveredAgents: [...state.recoveredAgents.values()],
    ...snapshotFrameworks(state, viewer),
  };
}

/** Frameworks only; `wanted` picks by id. */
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
    active: visibleTasks(viewer, tasks?.active.values() ?? [], framework.info),
    unreachable: visibleTasks(viewer, tasks?.unreachable.values() ?? [], framework.info),
    completed: visibleTasks(viewer, tasks?.completed ?? [], framework.info),
    offers,
    inverseOffers: inverseOffers.get(framework.id) ?? [],
    executors: (executors.get(framework.id) ?? []).filter((executor) => seesExecutor(viewer, executor, framework.info)),
  };
}

/** The state keeps executors by agent; readers want them by framework. */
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
