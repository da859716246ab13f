// npm run chaos: runs the chaos test (tests/chaos) for longer and with more load than test:slow does. Needs root, ZooKeeper and
// iproute2.
//
//   npm run chaos -- --minutes 10 --seed 7
//
// --managed tests a cluster that `mesolite init` and `mesolite join` make from the packed build.
// A failed run keeps its history and logs; --keep DIR always keeps them. --list prints the test file instead of running it.
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { checkNode, ensureBuilt, ensureInstalled, root } from "./prepare.mjs";

checkNode();
const { minutes, seed, managed, keep, list } = settings();
ensureInstalled();
ensureBuilt();

// No --project: the file name selects the test in whichever project has it.
const vitest = (command, options) =>
  spawnSync(
    process.execPath,
    ["node_modules/vitest/vitest.mjs", command, "tests/chaos/chaos.cluster.test.ts", ...(list ? ["--filesOnly"] : [])],
    {
      cwd: root,
      stdio: ["ignore", "inherit", "inherit"],
      ...options,
    },
  );
if (list) process.exit(vitest("list").status ?? 1);

const directory = mkdtempSync(join(tmpdir(), "mesolite-chaos-report-"));
const report = join(directory, "report");
const env = {
  ...process.env,
  CHAOS_MINUTES: String(minutes),
  CHAOS_SEED: String(seed),
  CHAOS_REPORT: report,
  ...(managed ? { CHAOS_MANAGED: "1" } : {}),
  ...(keep === undefined ? {} : { CHAOS_KEEP: keep }),
};
const result = vitest("run", { env });
const text = existsSync(report) ? readFileSync(report, "utf8").trimEnd() : undefined;
rmSync(directory, { recursive: true, force: true });
console.log(text ?? "chaos: the run produced no report; see the output above");
process.exit(text === undefined ? 1 : (result.status ?? 1));

function settings() {
  const usage = "usage: npm run chaos -- [--minutes 10] [--seed 1] [--managed] [--keep DIR] [--list]";
  try {
    const options = {
      minutes: { type: "string" },
      seed: { type: "string" },
      managed: { type: "boolean" },
      keep: { type: "string" },
      list: { type: "boolean" },
    };
    const { values } = parseArgs({ options });
    const parsed = {
      minutes: Number(values.minutes ?? 10),
      seed: Number(values.seed ?? Math.floor(Math.random() * 1e6)),
      managed: values.managed === true,
      keep: values.keep,
      list: values.list === true,
    };
    if (!(parsed.minutes > 0)) throw new Error(`--minutes ${values.minutes}: expected a number above 0`);
    if (!Number.isInteger(parsed.seed)) throw new Error(`--seed ${values.seed}: expected a whole number`);
    return parsed;
  } catch (error) {
    console.error(`chaos: ${error.message}\n${usage}`);
    process.exit(1);
  }
}
