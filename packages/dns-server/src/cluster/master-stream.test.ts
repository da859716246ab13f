import { expect, it } from "vitest";
import { agent, recordOf, subscribed, task, taskUpdated } from "../../test/fake-master.ts";
import { MasterStream } from "./master-stream.ts";

const state = subscribed({
  recovered: [agent(3)],
  tasks: [task("a", "web"), task("b", "web", { state: "TASK_FAILED" })],
  completed: [task("c", "x".repeat(300))],
});
const bytes = Buffer.concat([recordOf(state), recordOf(taskUpdated("a", "TASK_KILLED"))]);

function streamOf(data, chunkBytes = 1_000) {
  async function* chunks() {
    for (let at = 0; at < data.length; at += chunkBytes) yield data.subarray(at, at + chunkBytes);
  }
  return new MasterStream(chunks());
}

it.each([1, 7, 100_000])("reads the state and the next event from chunks of %d bytes", async (chunkBytes) => {
  const stream = streamOf(bytes, chunkBytes);
  expect(await stream.readState()).toMatchObject({
    agents: [{ id: "c-S1", address: "10.0.0.1", port: 5051 }, { id: "c-S2" }],
    recoveredAgentIds: ["c-S3"],
    frameworks: [{ name: "marathon" }],
    tasks: [{ id: "a", isRunning: true }],
  });
  expect((await stream.readEvent()).task_updated.state).toBe("TASK_KILLED");
});

it.each([
  [bytes.subarray(0, 200), "closed the event stream"],
  [Buffer.from("<html>\n"), "not a RecordIO stream"],
  [recordOf({ type: "HEARTBEAT" }), "not SUBSCRIBED"],
  [Buffer.from([0x32, 10, 0x12, 100]), "longer than its message"],
])("rejects an invalid state, which must not pass for an empty cluster (%#)", async (data, message) => {
  await expect(streamOf(data).readState()).rejects.toThrow(message);
});
