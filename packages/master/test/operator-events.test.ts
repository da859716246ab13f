import { seesEverything } from "@mesolite/http-api";
import { decodeUtf8, master, RecordDecoder } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import { compare } from "../../../tests/support/json-shape.ts";
import { eventRecord, subscribedRecord } from "../src/api/event-records.ts";
import { eventShapes } from "../src/api/fixtures/event-shapes.ts";
import { snapshotCluster } from "../src/snapshots/cluster-snapshot.ts";
import { bytesOf, replyOf, textOf } from "./ask.ts";
import { clusterState, contextOf, requestOf } from "./cluster.ts";
import { World } from "./kit/world.ts";

function subscribe(world: World, streamId = "operator"): void {
  world.step({ kind: "operatorSubscribed", streamId });
}

/** Returns and clears a summary of each published event. */
function publishedEvents({ published }: World): readonly string[] {
  return published.splice(0).map(({ type, task_updated, framework_updated }) => {
    if (task_updated) return `${type} ${task_updated.state}`;
    const { active, connected } = framework_updated?.framework ?? {};
    return `${type}${active ? " active" : ""}${connected ? " connected" : ""}`;
  });
}

describe("an operator API subscriber", () => {
  test("receives agent, framework and task events in order", () => {
    const world = new World();
    subscribe(world);
    const agent = world.newAgent().register();
    const scheduler = world.newScheduler().subscribe();
    scheduler.launchOne("t1");
    agent.update("t1", "TASK_RUNNING");
    agent.update("t1", "TASK_FINISHED");
    scheduler.acknowledge(scheduler.lastStatus);
    expect(publishedEvents(world)).toEqual([
      "AGENT_ADDED",
      "FRAMEWORK_ADDED",
      "TASK_ADDED",
      "TASK_UPDATED TASK_RUNNING",
      "TASK_UPDATED TASK_FINISHED",
    ]);
    scheduler.disconnect();
    scheduler.subscribe();
    scheduler.call({ type: "TEARDOWN" });
    expect(publishedEvents(world)).toEqual(["FRAMEWORK_UPDATED", "FRAMEWORK_UPDATED active connected", "FRAMEWORK_REMOVED"]);
  });

  test("receives a removed framework's terminal task updates before its removal", () => {
    const world = new World();
    world.newAgent().register();
    const scheduler = world.newScheduler().subscribe();
    scheduler.launchOne("t1");
    subscribe(world);
    scheduler.call({ type: "TEARDOWN" });
    expect(publishedEvents(world)).toEqual(["TASK_UPDATED TASK_KILLED", "FRAMEWORK_REMOVED"]);
  });

  test("is notified when an agent becomes unreachable and when it returns with its tasks", () => {
    const world = new World();
    const agent = world.newAgent().register();
    const scheduler = world.newScheduler({ failoverTimeout: 3_600 }).subscribe();
    scheduler.launchOne("t1");
    agent.update("t1", "TASK_RUNNING");
    subscribe(world);
    agent.answersPings = false;
    world.advance(90_000);
    expect(publishedEvents(world)).toEqual(["TASK_UPDATED TASK_UNREACHABLE", "AGENT_REMOVED"]);
    agent.answersPings = true;
    agent.reregister();
    expect(publishedEvents(world)).toEqual(["TASK_ADDED", "AGENT_ADDED"]);
  });

  test("receives no duplicate updates, but every health check result", () => {
    const world = new World();
    subscribe(world);
    const agent = world.newAgent().register();
    world.newScheduler().subscribe().launchOne("t1");
    publishedEvents(world);
    agent.update("t1", "TASK_RUNNING");
    agent.update("t1", "TASK_RUNNING");
    expect(publishedEvents(world)).toEqual(["TASK_UPDATED TASK_RUNNING"]);
    const status = { task_id: { value: "t1" }, state: "TASK_RUNNING", healthy: true } as const;
    agent.update("t1", "TASK_RUNNING", { status: { ...status, reason: "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED" } });
    expect(publishedEvents(world)).toEqual(["TASK_UPDATED TASK_RUNNING"]);
  });

  test("is disconnected if it is the oldest when the subscriber limit is exceeded", () => {
    const world = new World({ maxOperatorEventStreamSubscribers: 2 });
    const effects = world.collectEffects();
    for (const streamId of ["a", "b", "c"]) subscribe(world, streamId);
    expect([...world.state.subscribers.keys()]).toEqual(["b", "c"]);
    expect(effects.filter(({ kind }) => kind === "closeStream")).toEqual([{ kind: "closeStream", streamId: "a" }]);
    expect(world.log.at(-1)).toContain("--max_operator_event_stream_subscribers");
    world.step({ kind: "operatorStreamClosed", streamId: "b" });
    expect([...world.state.subscribers.keys()]).toEqual(["c"]);
  });
});

test("no events are built without subscribers", () => {
  const world = new World();
  const agent = world.newAgent().register();
  const scheduler = world.newScheduler().subscribe();
  scheduler.launchOne("t1");
  agent.update("t1", "TASK_FINISHED");
  scheduler.call({ type: "TEARDOWN" });
  expect(world.published).toEqual([]);
});

describe("the first record", () => {
  const state = clusterState();
  const read = (format: "json" | "protobuf"): Uint8Array => {
    const { records, error } = new RecordDecoder().push(
      bytesOf(subscribedRecord(snapshotCluster(state, seesEverything), format)),
    );
    expect([records.length, error]).toEqual([1, undefined]);
    return records[0] as Uint8Array;
  };

  test("matches GET_STATE in both formats", () => {
    const headers = { "Content-Type": "application/json", Accept: "application/json" };
    const response = replyOf(requestOf("POST /api/v1", headers, '{"type":"GET_STATE"}'), contextOf(state));
    const { get_state } = JSON.parse(textOf(response.body)) as { get_state: unknown };
    const event = JSON.parse(decodeUtf8(read("json"))) as unknown;
    expect(event).toEqual({ type: "SUBSCRIBED", subscribed: { get_state, heartbeat_interval_seconds: 15 } });
    const binary = master.Event.decode(read("protobuf"));
    const binaryHeaders = { ...headers, Accept: "application/x-protobuf" };
    const answer = replyOf(requestOf("POST /api/v1", binaryHeaders, '{"type":"GET_STATE"}'), contextOf(state));
    expect(binary.subscribed?.get_state).toEqual(master.Response.decode(bytesOf(answer.body)).get_state);
    expect(binary.subscribed?.heartbeat_interval_seconds).toBe(15);
  });

  test("of a large cluster is generated in small slices without buffering", () => {
    const large = clusterState();
    const [agent] = large.agents.values();
    for (let i = 0; i < 1_000; i++) large.agents.set(`a${i}`, { ...agent!, id: `a${i}` });
    for (const format of ["json", "protobuf"] as const) {
      const sizes = [...subscribedRecord(snapshotCluster(large, seesEverything), format)].map((piece) => piece.length);
      expect(sizes.findIndex((size) => size > 0)).toBeGreaterThan(9); // Empty chunks are yielded while the record is measured.
      expect(Math.max(...sizes)).toBeLessThan(100_000);
    }
  });
});

test("events have the same fields and types as in Mesos", () => {
  const world = new World();
  const agent = world.newAgent().register();
  subscribe(world);
  const details = { hostname: "h", principal: "p", webui_url: "http://x", labels: { labels: [{ key: "k", value: "v" }] } };
  const scheduler = world.newScheduler({ info: details }).subscribe();
  scheduler.launchOne("t1");
  agent.update("t1", "TASK_RUNNING");
  scheduler.call({ type: "TEARDOWN" });
  const events: readonly master.Event[] = [...world.published, { type: "HEARTBEAT" }];
  const problems = events.flatMap((event) => {
    const [record = new Uint8Array()] = new RecordDecoder().push(eventRecord(event, "json")).records;
    return compare(decodeUtf8(record), eventShapes[event.type as keyof typeof eventShapes]).problems;
  });
  expect(problems).toEqual([]);
  expect(new Set(events.map(({ type }) => type))).toEqual(new Set(Object.keys(eventShapes)));
});
