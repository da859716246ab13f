/** `mesolite rebalance` against Marathon's core, with simulated agents and a virtual clock. */
import type { IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import type { Move } from "@mesolite/api";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { agents, FakeCluster, sleepApp } from "../../marathon/test/fake-cluster.ts";
import { rebalance, type RebalanceOptions } from "../src/rebalance/rebalance.ts";
import { serve } from "./serve.ts";

const path = "/v2/rebalance";
const healthChecks = [{ protocol: "HTTP", path: "/health", intervalSeconds: 2, timeoutSeconds: 1, maxConsecutiveFailures: 0 }];

/** Runs apps with the given instance counts on one agent, and adds an empty agent. */
function unbalanced(counts: Readonly<Record<string, number>>): FakeCluster {
  const all = agents(2);
  const c = new FakeCluster(all.slice(0, 1)).start();
  for (const [id, instances] of Object.entries(counts)) c.http("POST", "/v2/apps", sleepApp(id, instances, { healthChecks }));
  c.advance(30_000);
  c.agents.push(...all.slice(1));
  return c;
}

/** Leaves the moves as an interrupted command does. Returns a function that lets their replacements become healthy. */
function startAndInterrupt(c: FakeCluster, query = ""): () => void {
  const [old, { probe }] = [[...c.tasks.keys()], c];
  c.probe = ({ probeId }) => ({ kind: "http", status: old.some((id) => probeId.includes(id)) ? 200 : 503 });
  expect(c.http("POST", path, c.http("GET", `${path}/plan${query}`).json).status).toBe(201);
  c.advance(20_000);
  return () => void (c.probe = probe);
}

function hosts(c: FakeCluster, id: string): string {
  return c
    .running(id)
    .map(({ agent }) => agent.id.slice(-1))
    .sort()
    .join("");
}

/** Handles a request, such as "GET /v2/rebalance". It returns true if the client must receive 503 instead of the response. */
type Fault = (request: string, perform: () => void) => boolean;

/** Runs the command. A minute passes after each list of moves that has an active move. */
async function run(c: FakeCluster, ids: readonly string[], options: Partial<RebalanceOptions>, fault?: Fault) {
  const respond = async (request: IncomingMessage): Promise<{ status: number; text: string }> => {
    const [method, url, body] = [request.method ?? "", decodeURIComponent(request.url ?? ""), await text(request)];
    const perform = () => c.http(method, url, body || undefined);
    const name = `${method} ${url.split("?")[0]}`;
    if (fault?.(name, perform)) return { status: 503, text: JSON.stringify({ message: "There is no leader" }) };
    const response = perform();
    if (name === `GET ${path}` && c.marathon.state.moves.active.size > 0) c.advance(60_000);
    return response;
  };
  const marathon = await serve((request, response) => {
    void respond(request).then(({ status, text: body }) => response.writeHead(status).end(body));
  });
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockReturnValue(true));
  onTestFinished(() => spies.forEach((spy) => spy.mockRestore()));
  const error = await rebalance(ids, { marathon, master: "", timeout: "5mins", ...options }).catch(
    (thrown: Error) => thrown.message,
  );
  const [out = "", err = ""] = spies.map(({ mock }) => mock.calls.map(([chunk]) => String(chunk)).join(""));
  for (const spy of spies) spy.mockRestore();
  return { out, err, error };
}

describe("--cancel", () => {
  it("stops the replacements of the selected apps and keeps their old instances, also after a failover", async () => {
    const c = unbalanced({ "/a": 4, "/b": 2 });
    startAndInterrupt(c);
    c.restart();
    expect(await run(c, ["a"], { cancel: true })).toEqual({
      out: "Cancelled the move of 2 instances. Instances that have moved stay where they are\n",
      err: "",
    });
    c.advance(30_000);
    expect([hosts(c, "/a"), hosts(c, "/b")]).toEqual(["0000", "001"]);
    const { out } = await run(c, [], { cancel: true, json: true });
    expect(JSON.parse(out)).toMatchObject({ moves: [{ appId: "/b", status: "cancelled", reason: "requested" }] });
    expect((await run(c, [], { cancel: true })).out).toBe("There are no moves to cancel\n");
  });

  it("reports the moves that are already stopping their old instance", async () => {
    const c = unbalanced({ "/a": 2 });
    c.obeysKills = false;
    startAndInterrupt(c)();
    c.advance(10_000);
    expect((await run(c, [], { cancel: true })).out).toBe("1 move is already stopping its old instance, and will finish\n");
  });

  it("makes a command that is waiting for the moves fail", async () => {
    const c = unbalanced({ "/a": 4 });
    startAndInterrupt(c);
    let lists = 0;
    const { out, error } = await run(c, [], {}, (request) => {
      if (request === `GET ${path}` && ++lists === 2) c.http("DELETE", path);
      return false;
    });
    expect(out).toContain("cancelled: a client requested it");
    expect(error).toBe("Moved 0 of 2 instances. Run the command again for a new plan");
  });
});

describe("after an interruption, the command", () => {
  it("follows the moves without --yes, and starts no others in the meantime", async () => {
    const c = unbalanced({ "/a": 4, "/b": 2 });
    const release = startAndInterrupt(c, "?id=/a");
    c.restart();
    c.advance(30_000);
    expect(c.http("GET", `${path}/plan`).json.moves).toMatchObject([{ appId: "/b" }]);
    release();
    const { out, error } = await run(c, [], {});
    expect(error).toBeUndefined();
    expect(out).toMatch(/^Following the 2 moves in progress\n.*\nMoved 2 instances\n/s);
    expect([hosts(c, "/a"), hosts(c, "/b")]).toEqual(["0011", "00"]);
  });

  it("reports a move that has failed in the meantime", async () => {
    const c = unbalanced({ "/a": 2, "/b": 2 });
    const release = startAndInterrupt(c);
    c.update(c.running("/a").find(({ agent }) => agent.id === "agent-1")!.info.task_id.value, "TASK_FAILED");
    release();
    const { out, err, error } = await run(c, [], { json: true });
    const statuses = JSON.parse(out).moves.map(({ appId, status }: Move) => `${appId} ${status}`);
    expect(statuses.sort()).toEqual(["/a failed", "/b moved"]);
    expect(err).toContain("failed, and the old instance was kept");
    expect(error).toBe('Moved 1 of 2 instances. For details, run "mesolite explain /a"');
  });
});

describe("during a failover of Marathon, the command", () => {
  it("continues if the response to its start is lost, and if a poll fails", async () => {
    const c = unbalanced({ "/a": 4 });
    let [starts, polls] = [0, 0];
    const { out, error } = await run(c, [], { yes: true }, (request, perform) => {
      const isLost = request === `POST ${path}` && ++starts === 1;
      if (isLost) perform();
      const fails = isLost || (request === `GET ${path}` && starts > 0 && ++polls === 2);
      if (fails) c.restart();
      return fails;
    });
    expect([error, starts, hosts(c, "/a")]).toEqual([undefined, 2, "0011"]);
    expect(out).toContain("Moved 2 instances");
  });

  it("does not mistake the moves of an earlier rebalance for its own", async () => {
    const c = unbalanced({ "/a": 2 });
    startAndInterrupt(c);
    c.http("DELETE", path);
    c.advance(30_000);
    let starts = 0;
    const { out, error } = await run(c, [], { yes: true }, (request) => {
      if (request !== `POST ${path}` || ++starts > 1) return false;
      c.http("DELETE", "/v2/apps/a");
      return true;
    });
    expect(error).toMatch(/^Cannot rebalance: .*Request a new plan/);
    expect(out).not.toContain("Moving");
  });
});
