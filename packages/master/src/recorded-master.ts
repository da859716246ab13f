import { allocatorStateClasses } from "@mesolite/allocator";
import { Random, type Recordable } from "@mesolite/base";
import { coreFlagDefaults } from "@mesolite/base/flags";
import { masterDigest } from "./digest.ts";
import type { MasterEvent } from "./events.ts";
import { type Job, jobKey } from "./state/job.ts";
import { Master } from "./master.ts";
import { ConstraintExclusion } from "./offers/constraints.ts";
import { masterCoreFlags } from "./state/core-flags.ts";
import type { MasterFlags } from "./state/flags.ts";
import { CompletedTasks } from "./state/framework-tasks.ts";
import type { MasterState } from "./state/master-state.ts";
import type { ReturningOffer } from "./state/offer.ts";
import { newSharingState } from "./state/sharing.ts";
import { newUsageState } from "./state/usage.ts";

export const recordedMaster: Recordable<Master> = {
  kind: "master",
  make: () => new Master(),
  digest: masterDigest,
  classes: [Master, Random, CompletedTasks, ConstraintExclusion, ...allocatorStateClasses],
  upgrade: { state: upgradeState, event: upgradeEvent },
};

/**
 * Maps legacy event names to job kinds. In the first Mesolite release, each kind of job had its own event, which carried the
 * remaining work to the next slice.
 */
const legacyEvents: Readonly<Record<string, Job["kind"]>> = {
  allocationContinued: "allocate",
  recoveryTimeoutContinued: "markUnreachable",
  givingBackContinued: "giveBack",
  acceptContinued: "accept",
  answeringContinued: "reconcile",
  reconciliationContinued: "reconcileAll",
  removalContinued: "removeFramework",
};

function upgradeEvent({ state }: Master, recorded: unknown): MasterEvent {
  const event = recorded as MasterEvent;
  if (event.kind === "started") addNewFlags(event.flags);
  const kind = legacyEvents[event.kind];
  if (kind === undefined) return event;
  const job = { ...event, kind } as unknown as Job;
  const key = jobKey(job);
  if (!state.jobs.has(key)) state.jobs.set(key, job); // Snapshots from the first release have no job queue.
  return { kind: "jobDue", job };
}

/**
 * Gives each flag that is newer than the recording its default. The properties are not enumerable, because the digest must match
 * the recorded one.
 */
function addNewFlags(flags: MasterFlags): void {
  for (const [field, value] of Object.entries(coreFlagDefaults(masterCoreFlags)))
    if (!(field in flags)) Object.defineProperty(flags, field, { value });
}

/** State fields that the first release did not have. */
type LaterField =
  | "jobs"
  | "perhapsDrained"
  | "machines"
  | "inverseOffers"
  | "inverseAsks"
  | "operations"
  | "operationsByFramework"
  | "acknowledgedOperations"
  | "operationEnds"
  | "frameworksByPid"
  | "subscribers"
  | "storedMiB"
  | "authenticating"
  | "authenticated"
  | "authentications"
  | "messagesByPrincipal"
  | "throttles"
  | "removals"
  | "sharing"
  | "usage"
  | "nextRemovalAtMs";

/**
 * Upgrades a state from the first Mesolite release. Adds the missing fields, and migrates the filter of a declined offer, which
 * that release called `refusal`.
 */
function upgradeState({ state }: Master): void {
  const former = state as { -readonly [Field in LaterField]?: MasterState[Field] };
  addNewFlags(state.flags);
  former.jobs ??= new Map();
  former.operations ??= new Map();
  former.operationsByFramework ??= new Map();
  former.acknowledgedOperations ??= new Set();
  former.operationEnds ??= new Map();
  former.subscribers =
    former.subscribers instanceof Map
      ? former.subscribers
      : new Map([...(former.subscribers ?? [])].map((id) => [id, undefined]));
  former.storedMiB ??= new Map();
  former.authenticating ??= new Map();
  former.authenticated ??= new Map();
  former.authentications ??= 0;
  former.messagesByPrincipal ??= new Map();
  former.throttles ??= new Map();
  former.removals ??= new Map();
  former.sharing = { ...newSharingState(), ...former.sharing };
  former.nextRemovalAtMs ??= 0;
  former.usage ??= newUsageState();
  former.frameworksByPid ??= new Map();
  former.machines ??= new Map();
  former.inverseOffers ??= new Map();
  former.inverseAsks ??= new Map();
  former.perhapsDrained ??= new Set();
  for (const [id, offer] of state.returningOffers as Map<
    string,
    ReturningOffer & { readonly refusal?: ReturningOffer["filter"] }
  >) {
    const { refusal, ...how } = offer;
    if (refusal) state.returningOffers.set(id, { ...how, filter: refusal });
  }
}
