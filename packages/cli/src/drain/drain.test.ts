import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import type { master } from "@mesolite/wire";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { drain, undrain } from "./drain.ts";
import type { AgentSummary as Agent } from "@mesolite/client";

const id = "c18d1dd9-be8b-46b6-ad77-b84219aa44ad-S0";
const other: Agent = { id: id.replace("S0", "S1"), hostname: "node-b", port: 5051, deactivated: false };
const task = {
  name: "web",
  task_id: { value: "t" },
  framework_id: { value: "f" },
  agent_id: { value: id },
  state: "TASK_RUNNING",
};

let lines: string[] = [];

beforeEach(() => {
  lines = [];
  vi.spyOn(process.stdout, "write").mockImplementation((line) => lines.push(String(line)) > 0);
});

afterEach(() => {
  vi.restoreAllMocks();
});

type State = Partial<Agent> | undefined;

/**
 * Starts a mock master with two agents.
 * @param states the state of the first agent at each poll; the last entry repeats
 * @param refuse returns the reason to reject the nth call, counted from 1
 */
async function masterWith(states: readonly State[], refuse: (nth: number) => string | undefined = () => undefined) {
  const calls: master.Call[] = [];
  let polls = 0;
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<unknown> => {
    if (request.method === "GET") {
      const state = states[Math.min(polls++, states.length - 1)];
      const slaves = [...(state ? [{ id, hostname: "node-a", port: 5051, ...state }] : []), other];
      return response.end(JSON.stringify({ slaves }));
    }
    const call = JSON.parse(await text(request)) as master.Call;
    if (call.type === "GET_STATE") return response.end(JSON.stringify({ get_state: { get_tasks: { tasks: [task] } } }));
    const refusal = refuse(calls.push(call));
    return response.writeHead(refusal === undefined ? 200 : 400).end(refusal);
  };
  const address = await serve((request, response) => void answer(request, response));
  return { calls, addresses: { master: address, marathon: "http://127.0.0.1:1" } };
}

const draining = { deactivated: true, drain_info: { state: "DRAINING" } };
const drained = { deactivated: true, drain_info: { state: "DRAINED" } };

test("drain prints what it is waiting for, and exits when the agent is empty", async () => {
  const { calls, addresses } = await masterWith([{}, draining, drained]);
  await drain("node-a", { ...addresses, grace: "1.5mins" });
  expect(calls).toEqual([
    {
      type: "DRAIN_AGENT",
      drain_agent: { agent_id: { value: id }, max_grace_period: { seconds: 90, nanos: 0 }, mark_gone: false },
    },
  ]);
  expect(lines).toEqual([
    "Draining node-a: stopping its tasks within 1.5mins; no new tasks will start there\n",
    "  waiting for 1 task: web (t, running)\n",
    'node-a is drained. Run "mesolite undrain node-a" to reactivate it\n',
  ]);
});

test("with --gone, drain exits when the master no longer knows the agent", async () => {
  const { addresses } = await masterWith([{}, undefined], (nth) => (nth > 2 ? "Unknown agent" : undefined));
  await drain("S0", { ...addresses, gone: true });
  expect(lines.slice(1)).toEqual([
    "  the agent is unreachable; its tasks will be stopped when it reconnects\n",
    "node-a is drained and marked as gone\n",
  ]);
});

test("prints the master's reason for rejecting a drain", async () => {
  const { addresses } = await masterWith([{}], () => "Agent is not capable of draining");
  await expect(drain("node-a", addresses)).rejects.toThrow("Cannot drain node-a: Agent is not capable of draining");
});

test("undrain reports that a disconnected agent accepts tasks when it reconnects", async () => {
  const { addresses } = await masterWith([{ deactivated: false, active: false }]);
  await undrain("node-a", addresses);
  expect(lines).toEqual(["node-a is disconnected; it will accept tasks when it reconnects\n"]);
});

test("undrain reactivates a drained agent and leaves an active agent unchanged", async () => {
  const { calls, addresses } = await masterWith([draining, drained]);
  await undrain(id, addresses);
  await undrain("node-b:5051", addresses);
  expect(calls.map(({ type }) => type)).toEqual(["REACTIVATE_AGENT"]);
  expect(lines.at(-2)).toBe("node-a is active again\n");
  expect(lines.at(-1)).toBe("node-b is already active\n");
});

test("reports an unknown agent and an invalid grace period", async () => {
  const { calls, addresses } = await masterWith([{}]);
  await expect(drain("node-x", addresses)).rejects.toThrow(/Agent node-x not found.*\n.*node-a:5051/);
  await expect(drain("node-a", { ...addresses, grace: "soon" })).rejects.toThrow(/--grace: expected a duration/);
  expect(calls).toEqual([]);
});
