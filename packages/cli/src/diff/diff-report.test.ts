import { expect, test } from "vitest";
import { diffReport } from "./diff-report.ts";

const app = { differences: [], restarts: false, start: 0, stop: 0, keep: 0 };
const nothing = { steps: [], deployments: [], apps: [] };

test("formats differences like diff, and prints nothing if there are none", () => {
  const differences = [
    { path: "/cpus", before: 0.1, after: 2 },
    { path: "/env/A", before: "1" },
    { path: "/cmd", after: "x" },
  ];
  const apps = [
    { ...app, id: "/new", change: "create" },
    { ...app, id: "/web", change: "update", differences },
    { ...app, id: "/old", change: "remove" },
  ] as const;
  expect(diffReport({ ...nothing, apps })).toBe(`\
+ /new: this app does not exist in Marathon
  /web
-   cpus: 0.1
+   cpus: 2
-   env/A: "1"
+   cmd: "x"
- /old: exists in Marathon, but not in the definition of its group
`);
  expect(diffReport(nothing)).toBe("");
});
