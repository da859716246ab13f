/** Fields that several diagnoses of Marathon have. */
import { amountsSchema } from "./explain-fields.ts";
import { agentOffersSchema, agentSizeSchema } from "./offer-explanation.ts";
import { array, boolean, enumOf, type Infer, integer, literal, number, object, string, union } from "./schema.ts";

export const agentId = string("The agent ID.");
export const host = string("The agent's host name.");
export const taskId = string("The task ID.");
export const role = string("The role.");
export const appId = string("The ID of the app, pod or job.");
export const deploymentId = string("The deployment ID.");
export const runId = string("The ID of the job run.");
export const instances = integer("The number of affected instances.");
export const leftMs = number("The remaining time in milliseconds.");
export const agoMs = number("How long ago this happened, in milliseconds.");
export const constraint = array(string(), "A placement constraint.");
export const agentStatusSchema = union(
  [
    object({ kind: enumOf(["unreachable", "recovered", "gone"], "The agent's state.") }, "The agent is not registered."),
    object({ kind: literal("registered"), offers: agentOffersSchema }, "The agent is registered."),
  ],
  "What the master reports about the agent.",
);
export type AgentStatus = Infer<typeof agentStatusSchema>;

export const removalPauseSchema = object(
  {
    missing: integer("The number of missing agents."),
    total: integer("The number of agents, including the missing ones."),
    isEnding: boolean("Whether enough agents have returned, and the master only waits for the others for a short time."),
  },
  "Present while the master marks no agent unreachable, because of its `--agent_removal_pause_threshold`.",
);
export type RemovalPause = Infer<typeof removalPauseSchema>;

export const tooLarge = {
  nearest: agentSizeSchema
    .describe("The agent that is closest to being large enough for the task. Present only if no agent is large enough.")
    .optional(),
  needs: amountsSchema.describe("The resources that one task needs. Present only if no agent is large enough.").optional(),
};
export const hostData = {
  paths: array(string(), "The writable host paths and local Docker volumes."),
  hosts: array(string(), "Up to ten of the machines that have the data."),
  isCompose: boolean("Whether the app is a Compose service."),
};

export const statusMessage = string("The message of the task's status update.");
