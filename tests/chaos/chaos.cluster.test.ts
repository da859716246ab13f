// Runs three ZooKeeper servers, three masters, three Marathons and two agents under load, and kills, pauses and partitions them
// at random. For the full run, use `npm run chaos -- --minutes 10 --seed N`.
// @module-tag slow
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { runChaos } from "./run-chaos.ts";
import { summarize } from "./summary.ts";

// scripts/chaos.mjs sets these for a longer run.
const minutes = Number(process.env["CHAOS_MINUTES"] ?? 1.1);
const seed = Number(process.env["CHAOS_SEED"] ?? Math.floor(Math.random() * 1e6));
const isFullRun = process.env["CHAOS_MINUTES"] !== undefined;
const isManaged = process.env["CHAOS_MANAGED"] !== undefined;
const load = isFullRun ? { scaledApps: 10, maxInstances: 40 } : { scaledApps: 4, maxInstances: 14 };

// No retry: a failure here is usually a race, which a second run would hide.
const options = { timeout: minutes * 60_000 + (isManaged ? 480_000 : 240_000), retry: 0 };

test("no data is lost when daemons are killed, paused or partitioned", options, async (context) => {
  need(context, "root", "netns", "zookeeper");
  const requested = process.env["CHAOS_KEEP"];
  const keep = requested ?? mkdtempSync(join(tmpdir(), `mesolite-chaos-logs-${seed}-`));
  context.onTestFailed(() => console.log(`The history and logs of seed ${seed} are in ${keep}`));
  const { history, unexpectedExits, settledMs, sessionMs } = await runChaos({
    seed,
    isManaged,
    faultsMs: minutes * 60_000,
    settleTimeoutMs: 90_000,
    ...load,
    log: (line) => console.log(line),
    keep,
  });
  const { lines, violations, total } = summarize(history, { failoverMs: sessionMs + 2_000 }, seed);
  const settled = settledMs === undefined ? "never settled" : `settled after ${settledMs} ms`;
  const report = [...lines, settled, ...violations, ...unexpectedExits, total].join("\n");
  console.log(report);
  const file = process.env["CHAOS_REPORT"];
  if (file !== undefined) writeFileSync(file, `${report}\n`);
  expect([...violations, ...unexpectedExits]).toEqual([]);
  expect(settledMs).toBeDefined();
  if (requested === undefined) rmSync(keep, { recursive: true });
});
