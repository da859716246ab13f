// Tests the operator API's event stream from a real master with a plain HTTP client.
import { decodeUtf8, master, RecordDecoder } from "@mesolite/wire";
import { afterEach, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { TestFramework } from "../support/framework.ts";
import { json } from "../support/http.ts";

let cluster: TestCluster | undefined;
afterEach(() => cluster?.stop());

interface Subscription {
  readonly response: Response;
  readonly events: master.Event[];
  /** The types of all events, without heartbeats. */
  types(): string[];
  close(): void;
}

async function subscribe(address: string, accept: string): Promise<Subscription> {
  const leave = new AbortController();
  const response = await fetch(`http://${address}/api/v1`, {
    method: "POST",
    headers: { "Content-Type": "application/json", Accept: accept },
    body: '{"type":"SUBSCRIBE"}',
    signal: leave.signal,
  });
  const events: master.Event[] = [];
  const read = async (): Promise<void> => {
    const decoder = new RecordDecoder();
    for await (const chunk of response.body ?? []) {
      for (const record of decoder.push(chunk as Uint8Array).records)
        events.push(
          accept.endsWith("json") ? master.Event.fromJson(JSON.parse(decodeUtf8(record))) : master.Event.decode(record),
        );
    }
  };
  read().catch(() => {}); // `close` aborts the read.
  const types = (): string[] => events.map(({ type }) => type ?? "").filter((type) => type !== "HEARTBEAT");
  return { response, events, types, close: () => leave.abort() };
}

test("SUBSCRIBE sends the state and then every change, in JSON and in protobuf", { timeout: 60_000 }, async () => {
  const masterFlags = ["--max_operator_event_stream_subscribers=2"];
  cluster = await startCluster("operator-events", [], undefined, undefined, masterFlags);
  const { masterAddress } = cluster;
  const oldest = await subscribe(masterAddress, "application/json");
  await eventually("the first subscriber has the state", () => oldest.events.length > 1);
  const both = [await subscribe(masterAddress, "application/json"), await subscribe(masterAddress, "application/x-protobuf")];
  for (const { response } of both) expect(response.status).toBe(200);
  await eventually("both have the state, and a heartbeat", () => both.every(({ events }) => events.length === 2));
  const [agent] = both[0]?.events[0]?.subscribed?.get_state?.get_agents?.agents ?? [];
  expect(agent?.active).toBe(true);

  const framework = await TestFramework.start(masterAddress, "watched");
  const taskId = await framework.launch({ name: "short", command: "exit 0", cpus: 0.1, memMiB: 32 });
  await framework.reaches(taskId, "TASK_FINISHED");
  await framework.end();
  const expected = [
    "SUBSCRIBED",
    "FRAMEWORK_ADDED",
    "TASK_ADDED",
    "TASK_UPDATED",
    "TASK_UPDATED",
    "TASK_UPDATED",
    "FRAMEWORK_REMOVED",
  ];
  await eventually("both have received all events", () => both.every(({ types }) => types().length === expected.length));
  for (const { types } of both) expect(types()).toEqual(expected);
  const states = both.map(({ events }) => events.flatMap(({ task_updated }) => task_updated?.status?.state ?? []));
  expect(states).toEqual([framework.states(taskId), framework.states(taskId)]);

  // The third subscriber exceeded the limit, so the oldest was disconnected.
  expect(oldest.types()).toEqual(["SUBSCRIBED"]);
  await cluster.master.waitForOutput("--max_operator_event_stream_subscribers");
  const metrics = await json<Record<string, number>>(`http://${masterAddress}/metrics/snapshot`);
  expect(metrics["master/operator_event_stream_subscribers"]).toBe(2);
  for (const subscription of [oldest, ...both]) subscription.close();
  await eventually("the master has noticed the disconnects", async () => {
    const now = await json<Record<string, number>>(`http://${masterAddress}/metrics/snapshot`);
    return now["master/operator_event_stream_subscribers"] === 0;
  });
});
