/** Evacuations: Marathon moves its instances off an agent before the agent is drained. */
import { timestamp } from "./definition-parts.ts";
import { array, boolean, enumOf, type Infer, type Input, integer, number, object, record, string } from "./schema.ts";
import { volumeOperationSchema } from "./volume-operations.ts";

const otherAgent = object({
  host: string("The host name of the agent."),
  region: string("The region of the agent.").optional(),
  zone: string("The zone of the agent.").optional(),
  attributes: record(string(), "The attributes of the agent.").default({}),
  resources: record(number(), "The agent's total amount of each scalar resource, such as `cpus`.").optional(),
});

const lastStep = enumOf(
  ["evacuate", "drain", "markGone"],
  "Makes Marathon run a whole drain. It deactivates the agent and evacuates it. With `drain`, it then has the master kill the remaining tasks, and with `markGone`, the master also removes the agent permanently. The caller needs the master's permissions for these calls.",
);

export const evacuationRequestSchema = object(
  {
    lastStep: lastStep.optional(),
    timeoutSeconds: number("The time from this request until the evacuation is overdue.").min(0).optional(),
    forceAfterTimeout: boolean("Sets `force` when the evacuation is overdue.").default(false),
    moveVolumes: boolean(
      "Moves persistent volumes to other agents, one after another. The evacuation does not finish until all have moved. A repeated request retries failed moves, and keeps this option if it is absent.",
    ).optional(),
    leaveData: boolean("Lets instances with a writable host path start on other agents, without their data.").default(false),
    force: boolean("Stops all instances now, without waiting for replacements, deployments or job runs.").default(false),
    jobTimeoutSeconds: number("How long job runs may continue, counted from the start of the evacuation.").min(0).default(60),
    maxGracePeriodSeconds: number("Limits the time that each task has to exit, including its `beforeKill` command.")
      .min(0)
      .optional(),
    keepResident: boolean(
      "Leaves instances with persistent volumes running. Set this if the agent will be marked as gone.",
    ).default(false),
    whileDeactivated: boolean(
      "Set this if you have deactivated the agent in order to drain it. Marathon then deletes the evacuation when the master reactivates or drains the agent, and the tasks are killed with `REASON_AGENT_DRAINING`.",
    ).default(false),
    otherAgents: array(
      otherAgent,
      "All other agents of the cluster. An instance that none of them could ever take is stopped without a replacement. If the list is absent, Marathon asks the master if `lastStep` is set, and otherwise waits for a replacement of every instance.",
    )
      .max(1_000)
      .optional(),
  },
  "The options of an evacuation.",
).named("EvacuationRequest");

export const evacuationMethod = enumOf(
  ["replace", "stopFirst", "job", "persistentVolume", "noOtherAgent", "everyAgent"],
  "`replace`: a replacement starts first. `stopFirst`: the replacement needs the instance's number or external volume, so the instance stops first. `job`: the run may finish. `persistentVolume` and `noOtherAgent`: the instance cannot move, and stops after the others. `everyAgent`: the instance stops last.",
);

export const evacuationStatus = enumOf(
  ["moving", "waitsForCapacity", "waitsForHealth", "waitsForDeployment", "waitsForJob", "waitsForOthers", "stopping", "kept"],
  "`moving`: a replacement is starting, or the volumes are moving. `waitsForCapacity`: a replacement has found no agent. `waitsForHealth`: stopping an instance would violate `minimumHealthCapacity`. `waitsForOthers`: other instances on the agent stop first. `kept`: see `keepResident`.",
);

const evacuatedApp = object(
  {
    appId: string("The ID of the app, pod or job run."),
    instances: integer("The number of its instances that are still on the agent."),
    method: evacuationMethod,
    status: evacuationStatus,
    hostPaths: array(string(), "The writable host paths, whose data stays on the agent. See `leaveData`.").optional(),
    text: string("The status in English."),
  },
  "An app with instances on the agent.",
).named("EvacuatedApp");

const evacuatedVolume = object(
  {
    id: string("The ID of the volume."),
    owner: string("The full name of a named volume, or the app or pod of another volume."),
    containerPath: string("The path in the container."),
    status: enumOf(
      ["stays", "retained", "waiting", "moving", "failed"],
      "`stays`: the volume would move with `moveVolumes`, unless its app runs on every agent. `retained`: it has no owner, and stays in any case.",
    ),
    message: string("Why the move waits or has failed. In a dry run, why it would fail.").optional(),
    operation: volumeOperationSchema.describe("The move that is in progress.").optional(),
  },
  "A persistent volume that is still on the agent.",
).named("EvacuatedVolume");

export const evacuationSchema = object(
  {
    agentId: string("The ID of the agent."),
    startedAt: timestamp("The time at which the evacuation started."),
    force: boolean("Whether the evacuation is forced."),
    remaining: integer(
      "The number of instances that have not stopped yet and of volumes that have yet to move, including those that the caller may not view.",
    ),
    options: evacuationRequestSchema.describe("A request that would leave the evacuation as it is.").optional(),
    step: enumOf(
      ["deactivating", "evacuating", "draining", "cancelling"],
      "The progress of a drain. Absent if Marathon sends no calls to the master, so that the client must send them.",
    ).optional(),
    problem: string("Why the drain does not advance, or why Marathon sends no calls to the master.").optional(),
    deadline: timestamp("The time from which the evacuation is overdue.").optional(),
    agentState: enumOf(
      ["active", "deactivated", "draining", "drained", "recovered", "absent"],
      "What the master last reported. `recovered`: the agent has not reregistered after a failover. `absent`: it is unreachable or gone.",
    ).optional(),
    volumes: array(evacuatedVolume, "The volumes on the agent, except the old copies that moves have left.").optional(),
    apps: array(evacuatedApp, "The apps that still have instances on the agent, sorted by ID."),
  },
  "The progress of an evacuation. Marathon starts no task on the agent until the evacuation is deleted.",
).named("Evacuation");

export const evacuationListSchema = object(
  { evacuations: array(evacuationSchema, "The evacuations, including finished ones that have not been deleted.") },
  "A list of evacuations.",
).named("EvacuationList");

export type EvacuationRequest = Input<typeof evacuationRequestSchema>;
export type Evacuation = Infer<typeof evacuationSchema>;
export type EvacuatedApp = Infer<typeof evacuatedApp>;
export type EvacuatedVolume = Infer<typeof evacuatedVolume>;
export type EvacuationList = Infer<typeof evacuationListSchema>;
