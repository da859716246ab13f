/** Every event that Marathon publishes, with the fields that its clients expect. */
import { expect, it } from "vitest";
import { eventTypes } from "../src/index.ts";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";

const ofPlan = ["plan", "currentStep"];
const ofStream = ["remoteAddress"];
const ofCallback = ["clientIp", "callbackUrl"];

/** The fields of each event besides `eventType` and `timestamp`. */
const members: Readonly<Record<string, readonly string[]>> = {
  api_post_event: ["clientIp", "uri", "appDefinition"],
  pod_created_event: ["clientIp", "uri"],
  pod_updated_event: ["clientIp", "uri"],
  pod_deleted_event: ["clientIp", "uri"],
  subscribe_event: ofCallback,
  unsubscribe_event: ofCallback,
  scheduler_registered_event: ["frameworkId", "master"],
  scheduler_reregistered_event: ["master"],
  scheduler_disconnected_event: [],
  event_stream_attached: ofStream,
  event_stream_detached: ofStream,
  add_health_check_event: ["appId", "version", "healthCheck"],
  remove_health_check_event: ["appId"],
  failed_health_check_event: ["appId", "taskId", "instanceId", "healthCheck"],
  health_status_changed_event: ["appId", "instanceId", "version", "alive"],
  unhealthy_instance_kill_event: ["appId", "taskId", "instanceId", "version", "reason", "host", "slaveId"],
  group_change_success: ["groupId", "version"],
  group_change_failed: ["groupId", "version", "reason"],
  deployment_success: ["id", "plan"],
  deployment_failed: ["id", "plan", "reason", "reasonCode"],
  deployment_info: ofPlan,
  deployment_step_success: ofPlan,
  app_terminated_event: ["appId"],
  status_update_event: ["slaveId", "taskId", "taskStatus", "message", "appId", "host", "ipAddresses", "ports", "version"],
  instance_changed_event: ["instanceId", "condition", "runSpecId", "agentId", "host", "runSpecVersion"],
  unknown_instance_terminated_event: ["instanceId", "runSpecId", "condition"],
  instance_health_changed_event: ["instanceId", "runSpecId", "healthy", "runSpecVersion"],
  framework_message_event: ["executorId", "slaveId", "message"],
};

/** Runs a scenario that triggers every event type. */
function triggerAllEvents(): FakeCluster {
  const c = cluster(2, { takesCallbacks: true });
  for (const method of ["POST", "DELETE"]) c.http(method, "/v2/eventSubscriptions?callbackUrl=http://listener/");
  c.dispatch({ kind: "eventStreamAttached", remoteAddress: "::1" });
  c.dispatch({ kind: "eventStreamDetached", remoteAddress: "::1" });
  const healthChecks = [
    { protocol: "HTTP", gracePeriodSeconds: 0, intervalSeconds: 1, delaySeconds: 1, maxConsecutiveFailures: 2 },
  ];
  c.http("POST", "/v2/apps", sleepApp("/a", 1, { healthChecks }));
  c.advance(20_000);
  c.probe = () => ({ kind: "http", status: 500 });
  c.advance(20_000);
  c.http("PUT", "/v2/apps//a", { instances: 500 }); // More than the cluster's capacity.
  c.http("PUT", "/v2/apps//a?force=true", { healthChecks: [], instances: 1 });
  c.http("POST", "/v2/apps", { id: "/UPPER", cmd: "x" });
  c.advance(20_000);
  c.http("DELETE", "/v2/apps//a");
  const pod = {
    id: "/pod",
    containers: [{ name: "main", exec: { command: { shell: "x" } }, resources: { cpus: 0.1, mem: 32 } }],
  };
  c.http("POST", "/v2/pods", pod);
  c.advance(20_000);
  c.http("PUT", "/v2/pods//pod", { ...pod, labels: { a: "b" } });
  c.advance(20_000);
  c.http("DELETE", "/v2/pods//pod");
  c.advance(20_000);
  const message = { agent_id: { value: "agent-0" }, executor_id: { value: "e" }, data: new Uint8Array([1]) };
  c.dispatch({ kind: "schedulerEvent", event: { type: "MESSAGE", message } });
  c.update("gone.instance-11111111-2222-3333-4444-555555555555._app.1", "TASK_KILLED");
  c.disconnect();
  c.restart();
  return c;
}

it("publishes every event type with Marathon's fields", () => {
  const published = new Map(triggerAllEvents().published.map(({ type, data }) => [type, Object.keys(data).toSorted()]));
  const expected = Object.entries(members).map(([type, keys]) => [type, [...keys, "eventType", "timestamp"].toSorted()]);
  expect(Object.fromEntries(published)).toEqual(Object.fromEntries(expected));
});

it("covers every event type except deployment_step_failure, which adds no information", () => {
  expect(eventTypes.filter((type) => !(type in members))).toEqual(["deployment_step_failure"]);
});
