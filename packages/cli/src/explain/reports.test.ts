import { describe, expect, it } from "vitest";
import { appReport } from "./app-report.ts";
import type { Explanation, RoleOffers } from "@mesolite/api";
import { frameworksReport } from "./role-report.ts";

const nowMs = 1_000_000;

const app: Explanation = {
  appId: "/big",
  wanted: 2,
  running: 1,
  scheduled: 1,
  waitingSinceMs: nowMs - 300_000,
  causes: [{ kind: "offersDoNotFit", text: "Marathon receives offers, but none of them fits" }],
  agents: [
    {
      agentId: "S0",
      host: "node-a",
      atMs: nowMs - 4_000,
      total: { cpus: 8 },
      mismatches: [{ text: "not enough cpus (needs 8.5, offered 8)" }],
      changes: [{ kind: "scalar", resource: "cpus", wanted: 8.5, text: "lower cpus from 8.5 to 8" }],
    },
  ],
};

const role: RoleOffers = {
  role: "*",
  text: "1 agent: nothing free",
  summary: [
    { kind: "nothingFree", agents: 7, text: "no free resources: they are held by frameworks or reserved for other roles" },
  ],
  agents: [
    {
      agentId: "S0",
      hostname: "node-a",
      reason: { kind: "nothingFree" },
      text: "nothing is free for this role: hoarder (role *) has held cpus:8 for 3 min",
      changeTexts: ["free cpus 0.01 on the agent"],
    },
  ],
};

describe("the app report", () => {
  it("explains an app that does not fit", () => {
    expect(appReport({ ...app, master: role }, nowMs)).toBe(
      `/big: 1 of 2 instances running, 1 waiting for an offer (for 5 min)

Causes
  - Marathon receives offers, but none of them fits

Offers that did not fit, closest match first
    node-a (S0), offered 4 s ago
      not enough cpus (needs 8.5, offered 8)
      the agent has only 8 cpus in total
      To make it fit: lower cpus from 8.5 to 8

Offer status on the master for role *
  - 7 agents: no free resources: they are held by frameworks or reserved for other roles
    node-a (S0)
      nothing is free for this role: hoarder (role *) has held cpus:8 for 3 min
      To receive an offer: free cpus 0.01 on the agent
    and 6 more agents
`,
    );
  });

  it("quotes the last stderr lines of a failed task", () => {
    const reportWith = (stderr: NonNullable<Explanation["causes"][number]["stderr"]>): string =>
      appReport({ ...app, agents: [], causes: [{ kind: "tasksFail", text: "the last task failed", stderr }] }, nowMs);
    expect(reportWith({ lines: ["no database", "giving up"] })).toContain(
      `  - the last task failed
    last lines of stderr (run "mesolite logs /big" for the full log):
      no database
      giving up
`,
    );
    expect(reportWith({ lines: [] })).toContain('    the task\'s stderr is empty; "mesolite logs /big" shows its stdout\n');
    expect(reportWith({ problem: "its agent is gone" })).toContain("    cannot read the task's stderr: its agent is gone\n");
  });

  it("omits declined offers that are already listed as not fitting", () => {
    const declined = { kind: "filtered", agents: 1, text: "declined by the framework a while ago" };
    const agents = role.agents.map((agent) => ({ ...agent, reason: { kind: "filtered" } }));
    const text = (count: number): string =>
      appReport({ ...app, master: { ...role, agents, summary: [{ ...declined, agents: count }] } }, nowMs);
    expect(text(1)).not.toContain("the master");
    expect(text(3)).toContain(
      "Offer status on the master for role *\n  - 2 agents: declined by the framework a while ago\n    and 2 more agents\n",
    );
  });

  it("names five agents and counts the rest", () => {
    const agents = Array.from({ length: 8 }, (_, i) => ({ ...app.agents[0]!, agentId: `S${i}`, host: `node-${i}` }));
    const text = appReport({ ...app, agents }, nowMs);
    expect(text).toContain("node-4 (S4)");
    expect(text).not.toContain("node-5");
    expect(text).toContain("and 3 more agents");
  });

  it("says if the master's offer status is unavailable", () => {
    expect(appReport({ ...app, agents: [], master: { problem: "it answered 404" } }, nowMs)).toContain(
      "The master's offer status is unavailable\n  - it answered 404\n",
    );
  });

  it("describes an app that is running as defined", () => {
    const fine: Explanation = {
      ...app,
      running: 2,
      scheduled: 0,
      agents: [],
      causes: [{ kind: "nothingToLaunch", text: "-" }],
    };
    expect(appReport(fine, nowMs)).toBe("/big: 2 of 2 instances running\n");
    expect(appReport({ ...fine, running: 3, wanted: 1 }, nowMs)).toContain("/big: 3 instances running, target is 1\n");
  });
});

describe("the framework report", () => {
  it("shows a suppressed role and a waiting role", () => {
    const suppressed: RoleOffers = {
      role: "dev",
      reason: { kind: "suppressed" },
      text: "the framework suppressed offers of role dev 3 min ago: receives none until it revives them",
      summary: [],
      agents: [],
    };
    const framework = { frameworkId: "F-1", name: "spark", phase: "disconnected", roles: [suppressed, role] };
    expect(frameworksReport({ frameworks: [framework], leftOut: 2 })).toBe(
      `Framework spark (F-1), disconnected
Role dev
  - the framework suppressed offers of role dev 3 min ago: receives none until it revives them
Role *
  - 7 agents: no free resources: they are held by frameworks or reserved for other roles
    node-a (S0)
      nothing is free for this role: hoarder (role *) has held cpus:8 for 3 min
      To receive an offer: free cpus 0.01 on the agent
    and 6 more agents

2 more combinations of framework and role are not shown. Specify a single framework to see them.
`,
    );
  });
});

it("leaves out the master's reasons for an app that does not wait for offers", () => {
  expect(appReport({ ...app, master: role, waitsForOffers: true }, nowMs)).toContain("hoarder");
  expect(appReport({ ...app, master: role, waitsForOffers: false }, nowMs)).not.toContain("hoarder");
});

it("shows the addresses and traffic problems of an app, with and without causes", () => {
  const traffic = {
    addresses: [
      { kind: "url", address: "http://shop.localhost:8000" },
      { kind: "tcp", address: "*:81", unserved: true },
    ],
    trafficProblems: [{ code: "noDnsServer", text: "no DNS server is connected" }],
  };
  const ending =
    "\n\nAddresses\n  http://shop.localhost:8000\n  *:81 (no proxy serves it)\n\nTraffic problems\n  - no DNS server is connected\n";
  expect(appReport({ ...app, ...traffic, running: 2, scheduled: 0, causes: [] }, nowMs)).toBe(
    `/big: 2 of 2 instances running${ending}`,
  );
  expect(appReport({ ...app, ...traffic }, nowMs).endsWith(ending)).toBe(true);
});

it("suggests preemption first, and says that the changes to an agent fit only one task of a gang", () => {
  const remedies = [
    { kind: "enablePreemption", text: "preempt" },
    { kind: "addAgent", text: "add" },
  ];
  const explanation = {
    appId: "j",
    headline: "j",
    causes: [{ kind: "gangWaiting", text: "waits" }],
    agents: [{ agentId: "S0", host: "a", mismatches: [], changes: [{ text: "free 2 cpus" }] }],
    help: [{ code: "freeResources", text: "free" }],
    sharing: { facts: [], remedies },
  };
  const report = appReport(explanation, 0);
  expect(report).toContain("Suggestions\n  - preempt\n  - free\n  - add\n");
  expect(report).toContain("To make one task of the gang fit: free 2 cpus");
});
