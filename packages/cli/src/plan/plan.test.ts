import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { plan } from "./plan.ts";
import { planReport } from "./plan-report.ts";

const mesolite = { hasObjections: true };
const nothing = { steps: [], deployments: [], apps: [] };
const web = {
  id: "/web",
  change: "update",
  differences: [
    { path: "/cpus", before: 0.1, after: 2 },
    { path: "/env/A", before: "1" },
  ],
  restarts: true,
  start: 3,
  stop: 2,
  keep: 0,
  placement: [{ agentId: "S0", host: "node-a", instances: 2 }],
  waiting: 1,
  causes: [{ kind: "offersDoNotFit", text: "Marathon receives offers, but none of them fits" }],
  agents: [{ host: "node-b", mismatches: [{ text: "1 cpus short" }] }],
  help: [{ code: "freeResources", text: "free 1 cpus on node-b" }],
} as const;
const restart = { actions: [{ action: "RestartApplication", app: "/web" }] };
const waits = { ...nothing, steps: [restart], apps: [web] };

/**
 * Runs `plan` for /web against a mock Marathon with these two responses.
 * @returns the output, the exit status and the requests
 */
async function planned(first: unknown, second: unknown) {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-plan-"));
  const file = join(directory, "web.json");
  writeFileSync(file, '{"id":"/web"}');
  const requests: string[] = [];
  const marathon = await serve((request, response) => {
    requests.push(`${request.method} ${request.url}`);
    request.resume().on("end", () => response.end(JSON.stringify(requests.length === 1 ? first : second)));
  });
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => {
    write.mockRestore();
    rmSync(directory, { recursive: true });
  });
  const status = plan([file], { marathon, master: "" });
  const settled = await status.catch((error: Error) => error.message);
  return { status: settled, text: write.mock.calls.map(([text]) => String(text)).join(""), requests };
}

test("the status is 0 when everything fits, and 2 when something would wait", async () => {
  const fits = await planned(mesolite, { ...waits, apps: [{ ...web, waiting: 0 }] });
  expect([fits.status, fits.requests]).toEqual([
    0,
    ["GET /v2/info?embed=hasObjections", "PUT /v2/apps/web?partialUpdate=false&dryRun=true"],
  ]);
  expect((await planned(mesolite, waits)).status).toBe(2);
});

test("does not send the definition to a Marathon without dry runs", async () => {
  const { status, requests } = await planned({ buildref: "9a3f" }, {});
  expect([status, requests]).toEqual([
    expect.stringMatching(/does not support dry runs .* nothing was sent/),
    ["GET /v2/info?embed=hasObjections"],
  ]);
});

test("prints the known changes and then fails if the placement is unknown", async () => {
  const { status, text } = await planned(mesolite, {
    ...nothing,
    apps: [{ ...web, placement: undefined }],
    problem: "no master",
  });
  expect(status).toBe("Cannot predict the placement: no master");
  expect(text).toContain("/web: 2 instances replaced by 3 new");
});

test("formats the plan report", () => {
  const remove = { actions: [{ action: "StopApplication", app: "/old" }] };
  const old = {
    ...web,
    id: "/old",
    change: "remove",
    restarts: false,
    differences: [],
    placement: [],
    waiting: 0,
    causes: [],
    agents: [],
    help: [],
  } as const;
  const excluded = [{ agents: 2, text: "drained" }];
  expect(planReport({ steps: [remove, restart], deployments: [{ id: "d" }], apps: [old, web], excluded })).toBe(`\
/old: removed, with 2 instances

/web: 2 instances replaced by 3 new
  cpus: 0.1 -> 2
  env/A: "1" -> (not set)
  fits, for example on node-a (2)
  1 instance would wait
  - Marathon receives offers, but none of them fits
    node-b: 1 cpus short
  Suggestions
  - free 1 cpus on node-b
  While instances wait, "mesolite explain /web" shows whether a quota guarantee or preemption would make room.

Steps, in order
  1. remove /old
  2. restart /web

Agents that are not offered
  - 2: drained

Another deployment is changing these apps. To cancel it, use apply --force.
`);
  expect(planReport(nothing)).toBe("Nothing would change.\n");
});

test("announces the downtime of an app whose only instance stops first", () => {
  const report = (change: object): string =>
    planReport({ ...nothing, apps: [{ ...web, start: 1, stop: 1, ...change }] } as never);
  expect(report({ stopsFirst: true })).toContain("DOWNTIME");
  expect(report({}) + report({ stopsFirst: true, stop: 2 })).not.toContain("DOWNTIME");
});
