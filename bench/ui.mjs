// Measures the web UI in Chromium.
//
// `first load`: gzipped size of the page, scripts and styles, in 10^3 bytes.
// `2000 apps`, `10000 agents`, `100000 tasks`: time from the start of navigation to the first row of that list. `all tasks`: time
// until all tasks are loaded.
// `heap`: the tab's memory after garbage collection.
// `idle`: CPU use of the tab's main thread over 10 s, in percent.
//
//   node bench/ui.mjs [--full]
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { chromium } from "playwright-core";
import { root } from "../scripts/prepare.mjs";
import { startSimulatedAgents } from "./daemon/simulated-agents.mjs";
import { startMasterProcess } from "./daemon/start.mjs";
import { inTurn, line, runDirectly, sized } from "./measure.mjs";
import { eventually, getJson, withUp } from "./real-cluster.mjs";

const agents = sized(10_000);
const tasks = sized(100_000);
const apps = sized(2_000);
const firstRow = "tbody tr[data-index]";
const idleMs = sized(10_000);

export async function* run({ full = false } = {}) {
  const rounds = sized(full ? 7 : 3, 1);
  const browser = await chromium.launch({
    executablePath: "/usr/bin/chromium",
    args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking", "--disable-component-update"],
  });
  try {
    yield* withApps((url) => marathonCases(browser, url, rounds));
    yield* withTasks((url) => masterCases(browser, url, rounds));
  } finally {
    await browser.close();
  }
}

async function* marathonCases(browser, url, rounds) {
  yield await timed({ name: `${apps} apps`, rounds, mark: 300, browser, url: `${url}/ui/`, ready: firstRow });
}

async function* masterCases(browser, url, rounds) {
  yield line({ name: "first load", unit: "KB", rounds: 1, mark: 250, figures: [await firstLoadKB(browser, url)] });
  yield await timed({ name: `${agents} agents`, rounds, mark: 1500, browser, url: `${url}/#/agents`, ready: firstRow });
  yield await timed({ name: `${tasks} tasks`, rounds, mark: 1500, browser, url: `${url}/#/tasks`, ready: firstRow });
  const all = `.chip b:text-is("${tasks.toLocaleString("en")}")`;
  yield await timed({ name: "all tasks", rounds, mark: 3000, browser, url: `${url}/#/tasks`, ready: all });
  const page = await browser.newPage({ locale: "en" });
  await page.goto(`${url}/#/tasks`);
  await page.waitForSelector(all);
  const devtools = await page.context().newCDPSession(page);
  await sleep(2_000);
  await devtools.send("HeapProfiler.collectGarbage");
  const { usedSize } = await devtools.send("Runtime.getHeapUsage");
  yield line({ name: "heap", unit: "MB", rounds: 1, mark: 300, figures: [usedSize / 1e6] });
  yield line({ name: "idle", unit: "%", rounds: 1, mark: 1, figures: [await busyPercent(devtools)] });
  await page.close();
}

/** The floor is a static page with one row. */
async function timed({ name, rounds, mark, browser, url, ready }) {
  const server = createServer((_, response) => response.setHeader("Content-Type", "text/html").end(oneRow));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const floorUrl = `http://127.0.0.1:${server.address().port}/`;
  try {
    const ours = () => untilDrawn(browser, url, ready);
    return await inTurn({ name, unit: "ms", rounds, mark, ours, floor: () => untilDrawn(browser, floorUrl, firstRow) });
  } finally {
    server.close();
    server.closeAllConnections();
  }
}

const oneRow = "<!doctype html><table><tbody><tr data-index=0><td>row</table>";

/** Returns the milliseconds from the start of navigation until `ready` appears, with an empty browser cache. */
async function untilDrawn(browser, url, ready) {
  const context = await browser.newContext({ locale: "en" });
  const page = await context.newPage();
  const startMs = performance.now();
  await page.goto(url, { waitUntil: "commit" });
  await page.waitForSelector(ready);
  const elapsedMs = performance.now() - startMs;
  await context.close();
  return elapsedMs;
}

async function firstLoadKB(browser, url) {
  const page = await browser.newPage();
  const bodies = [];
  page.on("response", (response) => {
    if (/\.(js|css)$|\/$/.test(new URL(response.url()).pathname)) bodies.push(response.body());
  });
  await page.goto(url);
  await page.waitForSelector("main h1");
  const packed = (await Promise.all(bodies)).map((body) => gzipSync(body).length);
  await page.close();
  return packed.reduce((sum, size) => sum + size, 0) / 1e3;
}

async function busyPercent(devtools) {
  await devtools.send("Performance.enable");
  const taskSeconds = async () =>
    (await devtools.send("Performance.getMetrics")).metrics.find(({ name }) => name === "TaskDuration").value;
  const before = await taskSeconds();
  await sleep(idleMs);
  return Math.max(0.001, ((await taskSeconds()) - before) / (idleMs / 1000)) * 100;
}

async function* withTasks(measure) {
  const master = await startMasterProcess({}, join(root, "dist/pages"));
  const cluster = await startSimulatedAgents();
  try {
    await cluster.reregister({ master: master.address, agents, connections: 1, frameworks: 5, running: tasks / agents / 5 });
    yield* measure(master.url);
  } finally {
    cluster.stop();
    await master.stop();
  }
}

async function* withApps(measure) {
  const place = mkdtempSync(join(tmpdir(), "mesolite-bench-"));
  const lines = [];
  try {
    await withUp(join(place, "up"), async ({ up, marathon }) => {
      await eventually(() => getJson(`${marathon}/v2/info`), [up]);
      const all = Array.from({ length: apps }, (_, i) => ({ id: `/group-${i % 20}/app-${i}`, cmd: "sleep 1000", instances: 0 }));
      await fetch(`${marathon}/v2/groups`, {
        method: "PUT",
        headers: { "Content-Type": "application/json" },
        body: JSON.stringify({ groups: groupsOf(all) }),
      });
      await eventually(async () => (await getJson(`${marathon}/v2/apps`)).apps.length === apps, [up]);
      for await (const one of measure(marathon)) lines.push(one);
    });
  } finally {
    rmSync(place, { recursive: true });
  }
  yield* lines;
}

function groupsOf(all) {
  const groups = new Map();
  for (const app of all) {
    const id = app.id.slice(0, app.id.lastIndexOf("/"));
    groups.set(id, [...(groups.get(id) ?? []), app]);
  }
  return [...groups].map(([id, members]) => ({ id, apps: members }));
}

await runDirectly("ui", import.meta.url, run);
