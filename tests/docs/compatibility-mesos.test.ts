/** docs/reference/compatibility-mesos.md has a row for every call, event, operation, endpoint and flag, and each row has a test. */
import { agent, executor, master, Offer_Operation_Type, scheduler } from "@mesolite/wire";
import { expect, test } from "vitest";
import { routes as agentRoutes } from "../../packages/agent/src/api/index.ts";
import { routes as masterRoutes } from "../../packages/master/src/api/index.ts";
import { operatorCallOf } from "../../packages/master/src/operator-calls/table.ts";
import { agentFlags } from "../../packages/agent-server/src/flags.ts";
import { masterFlags } from "../../packages/master-server/src/flags.ts";
import { compatibilityTables, repeated, testRows } from "./compatibility-tables.ts";

const sections = compatibilityTables("compatibility-mesos.md");

function namesBelow(...headings: readonly string[]): readonly string[] {
  return headings.flatMap((heading) => sections.get(heading)?.flatMap(({ names }) => names) ?? []);
}

/** Returns the endpoint paths, without the process-prefixed and legacy `.json` aliases. */
function endpoints(routes: ReadonlyMap<string, unknown>, process: string): readonly string[] {
  return [...routes.keys()].filter(
    (path) => !path.startsWith(`/${process}/`) && (!path.endsWith(".json") || path === "/system/stats.json"),
  );
}

const ofProcess = "Master and agent: endpoints of the process";
const withoutEffect = [...masterFlags, ...agentFlags].filter(({ effect }) => effect === "none yet").map(({ name }) => name);

test.each([
  ["Master: operator API", Object.keys(master.Call_Type)],
  ["Master: events of SUBSCRIBE", Object.keys(master.Event_Type)],
  ["Master: scheduler API", Object.keys(scheduler.Call_Type)],
  ["Master: events for schedulers", Object.keys(scheduler.Event_Type)],
  ["Master: operations of ACCEPT", Object.keys(Offer_Operation_Type)],
  ["Master: endpoints", endpoints(masterRoutes, "master")],
  ["Agent: operator API", Object.keys(agent.Call_Type)],
  ["Agent: executor API", Object.keys(executor.Call_Type)],
  ["Agent: events for executors", Object.keys(executor.Event_Type)],
  ["Agent: endpoints", endpoints(agentRoutes, "slave(1)")],
  ["Flags of master and agent", withoutEffect],
] as const)("every name has one row in docs/reference/compatibility-mesos.md, below '%s'", (heading, names) => {
  const rows = namesBelow(heading);
  expect(repeated(rows)).toEqual([]);
  const known = new Set(heading.endsWith("endpoints") ? namesBelow(heading, ofProcess) : rows);
  expect(names.filter((name) => name !== "UNKNOWN" && !known.has(name))).toEqual([]);
});

test.each(sections.get("Master: operator API") ?? [])(
  "unsupported calls return 501, and no others do: $names, $state",
  ({ names, state }) => {
    for (const type of names as readonly (keyof typeof master.Call_Type)[]) {
      const { read, perform } = operatorCallOf({ type });
      expect(read ?? perform, `${type}: does its row in docs/reference/compatibility-mesos.md say what is true now?`).toEqual(
        state === "unsupported" ? undefined : expect.any(Function),
      );
    }
  },
);

test("a flag that docs/reference/compatibility-mesos.md calls 'unsupported' has no effect", () => {
  const flags = sections.get("Flags of master and agent") ?? [];
  const missing = flags.filter(({ state }) => state === "unsupported").flatMap(({ names }) => names);
  expect(missing.filter((name) => !withoutEffect.includes(name))).toEqual([]);
});

testRows("compatibility-mesos.md");
