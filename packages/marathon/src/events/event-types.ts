/** The event types of /v2/events, which `?event_type=` filters by. Strict clients reject unknown types. */
export const eventTypes = [
  "api_post_event",
  "pod_created_event",
  "pod_updated_event",
  "pod_deleted_event",
  "subscribe_event",
  "unsubscribe_event",
  "scheduler_registered_event",
  "scheduler_reregistered_event",
  "scheduler_disconnected_event",
  "event_stream_attached",
  "event_stream_detached",
  "add_health_check_event",
  "remove_health_check_event",
  "failed_health_check_event",
  "health_status_changed_event",
  "unhealthy_instance_kill_event",
  "group_change_success",
  "group_change_failed",
  "deployment_success",
  "deployment_failed",
  "deployment_info",
  "deployment_step_success",
  "deployment_step_failure",
  "app_terminated_event",
  "status_update_event",
  "instance_changed_event",
  "unknown_instance_terminated_event",
  "instance_health_changed_event",
  "framework_message_event",
] as const;

const jobEventTypes = [
  "job_created",
  "job_updated",
  "job_deleted",
  "job_run_started",
  "job_run_updated",
  "job_run_finished",
  "job_run_failed",
  "job_run_skipped",
] as const;

/** The events that Apache Marathon does not have. Only subscribers that request them by name receive them. */
export const optInEventTypes = [...jobEventTypes, "missing_agents_changed", "app_autoscaled"] as const;

export type MarathonEventType = (typeof eventTypes | typeof optInEventTypes)[number];
export type JobEventType = (typeof jobEventTypes)[number];

/** An event on /v2/events. */
export interface PublishedEvent {
  readonly eventType: MarathonEventType;
  /**
   * The event as one line of JSON. For small, frequent events, this holds the unserialized fields instead, and `eventJson`
   * serializes them only if there is a subscriber.
   */
  readonly json: string | { readonly fields: Readonly<Record<string, unknown>>; readonly timestamp: string };
  /** The IDs of the affected apps or groups. Only subscribers that may view all of them receive the event. */
  readonly about: readonly string[];
  /** The principal that has caused the event, and receives it in any case. */
  readonly requester?: string | undefined;
}

/** @param canView whether the subscriber may view an app */
export function receivesEvent(
  { about, requester }: PublishedEvent,
  canView: (id: string) => boolean,
  principal?: string,
): boolean {
  return (requester !== undefined && requester === principal) || about.every(canView);
}

/** Returns the event as one line of JSON, as subscribers receive it. */
export function eventJson({ eventType, json }: PublishedEvent): string {
  return typeof json === "string" ? json : JSON.stringify({ ...json.fields, eventType, timestamp: json.timestamp });
}
