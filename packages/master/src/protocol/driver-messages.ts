import type { authentication, internal, v0, NamedMessage } from "@mesolite/wire";

/**
 * Messages from a scheduler driver to the master. Since Mesos 0.24, drivers send nearly everything as a `Call` message. Older
 * drivers use a separate message type for each call.
 */
export type DriverMessage =
  | { readonly name: "mesos.scheduler.Call"; readonly body: v0.SchedulerCall }
  | NamedMessage<"RegisterFrameworkMessage", internal.RegisterFrameworkMessage>
  | NamedMessage<"ReregisterFrameworkMessage", internal.ReregisterFrameworkMessage>
  | NamedMessage<"DeactivateFrameworkMessage", internal.DeactivateFrameworkMessage>
  | NamedMessage<"AuthenticateMessage", authentication.AuthenticateMessage>
  | CallMessage;

/** Legacy driver messages that each correspond to one call of a subscribed framework. */
export type CallMessage =
  | NamedMessage<"UnregisterFrameworkMessage", internal.UnregisterFrameworkMessage>
  | NamedMessage<"LaunchTasksMessage", internal.LaunchTasksMessage>
  | NamedMessage<"ReviveOffersMessage", internal.ReviveOffersMessage>
  | NamedMessage<"KillTaskMessage", internal.KillTaskMessage>
  | NamedMessage<"StatusUpdateAcknowledgementMessage", internal.StatusUpdateAcknowledgementMessage>
  | NamedMessage<"FrameworkToExecutorMessage", internal.FrameworkToExecutorMessage>
  | NamedMessage<"ReconcileTasksMessage", internal.ReconcileTasksMessage>
  | NamedMessage<"ResourceRequestMessage", internal.ResourceRequestMessage>;

/** Names of {@link DriverMessage}. */
export const driverMessageNames = [
  "mesos.scheduler.Call",
  "mesos.internal.RegisterFrameworkMessage",
  "mesos.internal.ReregisterFrameworkMessage",
  "mesos.internal.DeactivateFrameworkMessage",
  "mesos.internal.AuthenticateMessage",
  "mesos.internal.UnregisterFrameworkMessage",
  "mesos.internal.LaunchTasksMessage",
  "mesos.internal.ReviveOffersMessage",
  "mesos.internal.KillTaskMessage",
  "mesos.internal.StatusUpdateAcknowledgementMessage",
  "mesos.internal.FrameworkToExecutorMessage",
  "mesos.internal.ReconcileTasksMessage",
  "mesos.internal.ResourceRequestMessage",
] as const satisfies readonly DriverMessage["name"][];

/** Messages from the master to a scheduler driver. */
export type DriverBoundMessage =
  | NamedMessage<"FrameworkRegisteredMessage", internal.FrameworkRegisteredMessage>
  | NamedMessage<"FrameworkReregisteredMessage", internal.FrameworkReregisteredMessage>
  | NamedMessage<"ResourceOffersMessage", internal.ResourceOffersMessage>
  | NamedMessage<"RescindResourceOfferMessage", internal.RescindResourceOfferMessage>
  | NamedMessage<"InverseOffersMessage", internal.InverseOffersMessage>
  | NamedMessage<"RescindInverseOfferMessage", internal.RescindInverseOfferMessage>
  | NamedMessage<"StatusUpdateMessage", internal.StatusUpdateMessage>
  | NamedMessage<"LostSlaveMessage", internal.LostSlaveMessage>
  | NamedMessage<"ExitedExecutorMessage", internal.ExitedExecutorMessage>
  | NamedMessage<"ExecutorToFrameworkMessage", internal.ExecutorToFrameworkMessage>
  | NamedMessage<"FrameworkErrorMessage", internal.FrameworkErrorMessage>
  | NamedMessage<"AuthenticationErrorMessage", authentication.AuthenticationErrorMessage>;
