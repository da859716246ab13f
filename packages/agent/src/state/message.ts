import type { authentication, internal, NamedMessage } from "@mesolite/wire";

/**
 * The messages that the core accepts from the master or from a v0 executor driver. The agent server counts and drops all other
 * messages.
 */
export type AgentInbound =
  | NamedMessage<"SlaveRegisteredMessage", internal.SlaveRegisteredMessage>
  | NamedMessage<"SlaveReregisteredMessage", internal.SlaveReregisteredMessage>
  | NamedMessage<"PingSlaveMessage", internal.PingSlaveMessage>
  | NamedMessage<"ShutdownMessage", internal.ShutdownMessage>
  | NamedMessage<"DrainSlaveMessage", internal.DrainSlaveMessage>
  | NamedMessage<"RunTaskMessage", internal.RunTaskMessage>
  | NamedMessage<"RunTaskGroupMessage", internal.RunTaskGroupMessage>
  | NamedMessage<"KillTaskMessage", internal.KillTaskMessage>
  | NamedMessage<"StatusUpdateAcknowledgementMessage", internal.StatusUpdateAcknowledgementMessage>
  | NamedMessage<"UpdateFrameworkMessage", internal.UpdateFrameworkMessage>
  | NamedMessage<"ShutdownFrameworkMessage", internal.ShutdownFrameworkMessage>
  | NamedMessage<"ShutdownExecutorMessage", internal.ShutdownExecutorMessage>
  | NamedMessage<"FrameworkToExecutorMessage", internal.FrameworkToExecutorMessage>
  | NamedMessage<"CheckpointResourcesMessage", internal.CheckpointResourcesMessage>
  | NamedMessage<"ApplyOperationMessage", internal.ApplyOperationMessage>
  | NamedMessage<"AcknowledgeOperationStatusMessage", internal.AcknowledgeOperationStatusMessage>
  | NamedMessage<"ReconcileOperationsMessage", internal.ReconcileOperationsMessage>
  /** Sent only by Mesolite masters, to explain why they reject a registration. */
  | NamedMessage<"AuthenticationErrorMessage", authentication.AuthenticationErrorMessage>
  | DriverInbound;

/** The messages that a v0 executor driver sends to its agent. */
export type DriverInbound =
  | NamedMessage<"RegisterExecutorMessage", internal.RegisterExecutorMessage>
  | NamedMessage<"ReregisterExecutorMessage", internal.ReregisterExecutorMessage>
  | NamedMessage<"StatusUpdateMessage", internal.StatusUpdateMessage>
  | NamedMessage<"ExecutorToFrameworkMessage", internal.ExecutorToFrameworkMessage>;

/** The message names of {@link AgentInbound}, for the decoder. */
export const agentInboundNames = [
  "mesos.internal.SlaveRegisteredMessage",
  "mesos.internal.SlaveReregisteredMessage",
  "mesos.internal.PingSlaveMessage",
  "mesos.internal.ShutdownMessage",
  "mesos.internal.DrainSlaveMessage",
  "mesos.internal.RunTaskMessage",
  "mesos.internal.RunTaskGroupMessage",
  "mesos.internal.KillTaskMessage",
  "mesos.internal.StatusUpdateAcknowledgementMessage",
  "mesos.internal.UpdateFrameworkMessage",
  "mesos.internal.ShutdownFrameworkMessage",
  "mesos.internal.ShutdownExecutorMessage",
  "mesos.internal.FrameworkToExecutorMessage",
  "mesos.internal.CheckpointResourcesMessage",
  "mesos.internal.ApplyOperationMessage",
  "mesos.internal.AcknowledgeOperationStatusMessage",
  "mesos.internal.ReconcileOperationsMessage",
  "mesos.internal.AuthenticationErrorMessage",
  "mesos.internal.RegisterExecutorMessage",
  "mesos.internal.ReregisterExecutorMessage",
  "mesos.internal.StatusUpdateMessage",
  "mesos.internal.ExecutorToFrameworkMessage",
] as const satisfies readonly AgentInbound["name"][];

/** The messages that an agent sends to its master and to v0 executor drivers. */
export type AgentOutbound =
  | NamedMessage<"RegisterSlaveMessage", internal.RegisterSlaveMessage>
  | NamedMessage<"ReregisterSlaveMessage", internal.ReregisterSlaveMessage>
  | NamedMessage<"UpdateSlaveMessage", internal.UpdateSlaveMessage>
  | NamedMessage<"PongSlaveMessage", internal.PongSlaveMessage>
  | NamedMessage<"StatusUpdateMessage", internal.StatusUpdateMessage>
  | NamedMessage<"UpdateOperationStatusMessage", internal.UpdateOperationStatusMessage>
  | NamedMessage<"ExitedExecutorMessage", internal.ExitedExecutorMessage>
  | NamedMessage<"UnregisterSlaveMessage", internal.UnregisterSlaveMessage>
  | NamedMessage<"ExecutorToFrameworkMessage", internal.ExecutorToFrameworkMessage>
  | NamedMessage<"ExecutorRegisteredMessage", internal.ExecutorRegisteredMessage>
  | NamedMessage<"ExecutorReregisteredMessage", internal.ExecutorReregisteredMessage>
  | NamedMessage<"ReconnectExecutorMessage", internal.ReconnectExecutorMessage>
  | NamedMessage<"RunTaskMessage", internal.RunTaskMessage>
  | NamedMessage<"KillTaskMessage", internal.KillTaskMessage>
  | NamedMessage<"StatusUpdateAcknowledgementMessage", internal.StatusUpdateAcknowledgementMessage>
  | NamedMessage<"FrameworkToExecutorMessage", internal.FrameworkToExecutorMessage>
  | NamedMessage<"ShutdownExecutorMessage", internal.ShutdownExecutorMessage>;
