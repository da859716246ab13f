import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { preloadPaths, withFirstScreen } from "./first-page.ts";

const html = readFileSync(new URL("../../marathon.html", import.meta.url), "utf8");
const app = { instances: 1, cpus: 1, mem: 1, tasksStaged: 0, tasksRunning: 1, tasksUnhealthy: 0, deployments: [] };

test("renders the first screen into the page and removes the preload links for its data", () => {
  expect(preloadPaths(html)).toEqual([
    expect.stringMatching(/^\/v2\/apps\?.*fields=id,/),
    "/v2/queue",
    expect.stringMatching(/^\/v2\/pods\/::status\?/),
    "/v2/projects",
  ]);
  const apps = ["/shop/web", "/$&<script>alert(1)</script>"].map((id) => ({ ...app, id }));
  const page = withFirstScreen(html, [JSON.stringify({ apps }), '{"queue":[]}', "[]"], "light");
  expect(page).toMatch(/<div id="root"><div class="shell">.*<b><span class="name">web<\/span>/s);
  expect(page).toContain("$&amp;&lt;script&gt;");
  expect(page).not.toContain("<script>alert");
  expect(preloadPaths(page)).toEqual([]);
});
