// The name components of metric families in /metrics/snapshot, spelled as in Mesos.

export const operationTypes = [
  "create",
  "create_disk",
  "destroy",
  "destroy_disk",
  "grow_volume",
  "reserve",
  "shrink_volume",
  "unreserve",
] as const;

/** The operation types that a framework can apply to an offer, including launches. */
export const offerOperationTypes = [...operationTypes, "launch", "launch_group"] as const;

export const operationStates = [
  "dropped",
  "error",
  "failed",
  "finished",
  "gone_by_operator",
  "pending",
  "recovering",
  "unreachable",
] as const;

export const schedulerCallTypes = [
  "accept",
  "accept_inverse_offers",
  "acknowledge",
  "acknowledge_operation_status",
  "decline",
  "decline_inverse_offers",
  "kill",
  "message",
  "reconcile",
  "reconcile_operations",
  "request",
  "revive",
  "shutdown",
  "subscribe",
  "suppress",
  "teardown",
  "update_framework",
] as const;

export const schedulerEventTypes = [
  "error",
  "failure",
  "heartbeat",
  "inverse_offers",
  "message",
  "offers",
  "rescind",
  "rescind_inverse_offer",
  "subscribed",
  "update",
  "update_operation_status",
] as const;

/** The non-terminal task states, as spelled under `tasks/active/`. */
export const activeTaskStates = [
  "task_killing",
  "task_running",
  "task_staging",
  "task_starting",
  "task_unknown",
  "task_unreachable",
] as const;

export const terminalTaskStates = [
  "task_dropped",
  "task_error",
  "task_failed",
  "task_finished",
  "task_gone",
  "task_gone_by_operator",
  "task_killed",
  "task_lost",
] as const;

/** The resources that have `master/<name>_{total,used,percent}` metrics. Each also has these metrics for `<name>_revocable`. */
export const measuredResources = ["cpus", "gpus", "mem", "disk"] as const;

/** The resources whose `allocator/mesos/resources/<name>/...` metrics are reported even if no agent has the resource. */
export const allocatedResources = ["cpus", "disk", "mem"] as const;

/** Mesos metrics that are always reported, with a default of 0. Most of them count things that do not exist in Mesolite. */
export const unusedMetrics = [
  "allocator/event_queue_dispatches",
  "allocator/mesos/event_queue_dispatches",
  "master/event_queue_dispatches",
  "master/event_queue_http_requests",
  "master/event_queue_messages",
  "master/http_cache_hits",
] as const;
