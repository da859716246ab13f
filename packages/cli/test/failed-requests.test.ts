/** Fails each request of a command in turn. The command must then either fail, or do exactly what it does without the fault. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { agents, FakeCluster } from "../../marathon/test/fake-cluster.ts";
import { programWith } from "../src/commands.ts";
import { serve } from "./serve.ts";

const faults: Readonly<Record<string, (response: ServerResponse) => unknown>> = {
  "503": (response) => response.writeHead(503).end('{"message":"no leader"}'),
  "401": (response) => response.writeHead(401).end(),
  "429": (response) => response.writeHead(429).end(),
  "a reset": (response) => response.destroy(),
  "a login page": (response) => response.end("<html>Sign in</html>"),
  "a proxy's 404": (response) => response.writeHead(404).end("404 page not found"),
};

/** The responses that a deployer gets from the servers around Marathon's core. */
const served: Readonly<Record<string, readonly [number, object]>> = {
  "GET /v2/cluster/whoami": [200, { role: "deployer", groups: ["/data"] }],
  "GET /v2/images": [200, { images: [], platforms: [] }],
  "POST /v2/images::inspect": [200, { state: "found", image: { id: "sha256:1", volumes: ["/data"], ports: [] } }],
};

const exited = new Error("process.exit");

test.each([
  ["apply", true],
  ["rollback /data/shop", true],
  ["restart web", true],
  ["scale web 2", true],
  ["remove -r --yes /data/shop", true],
  ["apply", false],
  ["rollback /data/shop", false],
  ["restart web", false],
])("%s, whose deployment succeeds: %s", async (line, succeeds) => {
  const [before, directory] = [process.cwd(), mkdtempSync(join(tmpdir(), "faults-"))];
  process.chdir(directory);
  onTestFinished(() => {
    vi.restoreAllMocks();
    process.chdir(before);
    rmSync(directory, { recursive: true });
  });
  let output = "";
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, "write").mockImplementation((part) => Boolean((output += String(part))));
  vi.spyOn(process, "exit").mockImplementation(() => {
    throw exited;
  });

  type Write = readonly [method: string, url: string, body: string | undefined];
  const history: Write[] = [];
  let unchanged: FakeCluster | undefined;

  /** Runs a command on a cluster that has received only the writes in `history`. */
  async function run(command: string, isCancelled = false, failing?: string, fault = "") {
    const cluster = unchanged ?? new FakeCluster(agents(2)).start();
    const json = { "content-type": "application/json" };
    for (const write of unchanged ? [] : history) {
      cluster.http(...write, json);
      cluster.advance(70_000);
    }
    const [requests, writes]: [string[], Write[]] = [[], []];
    let requestsUntilWrite = 0;
    const respond = (method: string, url: string, body: string | undefined, response: ServerResponse): unknown => {
      const route = `${method} ${url}`;
      requests.push(`${route} #${requests.filter((one) => one.startsWith(`${route} #`)).length}`);
      if (requests.at(-1) === failing) return faults[fault]!(response);
      const fixed =
        url === "/v2/events/recent?event_type=deployment_failed"
          ? ([200, cluster.published.map(({ data }) => data)] as const)
          : (served[route] ?? served[route.split("?")[0]!]);
      if (fixed) return response.writeHead(fixed[0]).end(JSON.stringify(fixed[1]));
      const { state } = cluster.marathon;
      const { root } = state;
      if (isCancelled && method !== "GET") cluster.outcome = () => [];
      const result = cluster.http(method, url, body, json);
      if (state.root !== root) {
        requestsUntilWrite = requests.length;
        writes.push([method, url, body]);
        cluster.outcome = () => ["TASK_RUNNING"];
        if (isCancelled)
          for (const { id } of JSON.parse(cluster.http("GET", "/v2/deployments").text) as { id: string }[])
            cluster.http("DELETE", `/v2/deployments/${id}`);
        cluster.advance(70_000);
      }
      return response.writeHead(result.status, result.headers).end(result.text);
    };
    const url = await serve((request, response) => {
      void text(request).then((body) => respond(request.method!, decodeURIComponent(request.url!), body || undefined, response));
    });
    output = "";
    const words = [...command.split(" "), "--marathon", url, "--master", url];
    const isSuccess = await (await programWith(words[0]!)).parseAsync(words, { from: "user" }).then(
      () => true,
      (error: unknown) => (error === exited ? false : Promise.reject(error)),
    );
    unchanged = writes.length === 0 ? cluster : undefined;
    return { isSuccess, requests, requestsUntilWrite, writes };
  }

  for (const version of [1, 2, 3]) {
    writeFileSync("compose.yaml", `name: shop\nservices: { web: { image: "web@sha256:${String(version).repeat(64)}" } }`);
    if (version < 3) history.push(...(await run("apply")).writes);
  }
  const normal = await run(line, !succeeds);
  expect({ ...normal, output }).toMatchObject({ isSuccess: succeeds, writes: [expect.anything()] });
  // A dry run whose connection was reset is sent again, so only the answered ones count.
  const dryRuns = ({ requests }: typeof normal, failed?: string): string =>
    requests.flatMap((one) => (one.includes("dryRun") && one !== failed ? one.replace(/ #\d+$/, "") : [])).join();
  const wrong: string[] = [];
  // A fault up to the write could change what is written, and a later one could hide a failure.
  for (const request of succeeds
    ? normal.requests.slice(0, normal.requestsUntilWrite)
    : normal.requests.slice(normal.requestsUntilWrite))
    for (const fault of Object.keys(faults)) {
      const result = await run(line, !succeeds, request, fault);
      const isSame = result.writes.join() === normal.writes.join() && dryRuns(result, request) === dryRuns(normal);
      const isRight = result.isSuccess ? succeeds && isSame : isSame || result.writes.length === 0;
      if (!isRight || /Apache Marathon|older (release|Mesolite)/.test(output)) wrong.push(`${request} with ${fault}`);
    }
  expect(wrong).toEqual([]);
});
