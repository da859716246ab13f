// Usage: node find-planted.mjs INDEX MAX_SEEDS
//
// Injects the bug at INDEX in planted-bugs.json, and runs up to MAX_SEEDS seeds until one fails. If the bug has a known failing
// seed, that seed runs first. Prints the failing seed and the violation. Exits with status 1 if no seed fails.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "rolldown";
import { withBug } from "./with-bug.mjs";

const [index, maxSeeds] = process.argv.slice(2).map(Number);
const bug = JSON.parse(readFileSync(new URL("planted-bugs.json", import.meta.url), "utf8"))[index];
const { runBacklog, runNetworks, runSeeds, runTransfers } = await importSimulator();

const seeds = Array.from({ length: maxSeeds }, (_, index) => index + 1);
for (const seed of bug.seed === undefined ? seeds : [bug.seed, ...seeds.slice(0, -1)]) {
  const run = bug.backlog ? runBacklog : bug.networks ? runNetworks : bug.transfers && runTransfers;
  const failure = run ? failureOf(run, seed) : runSeeds(seed, 1).failures[0];
  if (failure === undefined) continue;
  console.log(failure.split("\n", 1)[0]);
  process.exit(0);
}
console.log(`not found within ${maxSeeds} seeds: ${bug.name}`);
process.exitCode = 1;

function failureOf(run, seed) {
  try {
    return void run(seed);
  } catch (error) {
    if (error.name !== "Violation") throw error;
    return `seed ${seed}: ${error.message}`;
  }
}

/** Bundles the built simulator with the bug, and imports it. Loading its modules through loader hooks takes twice as long. */
async function importSimulator() {
  const built = bug.file.replace("/src/", "/dist/").replace(/\.ts$/, ".js");
  const target = fileURLToPath(new URL(`../../../${built}`, import.meta.url));
  const source = withBug(readFileSync(target, "utf8"), target, bug);
  const directory = mkdtempSync(join(tmpdir(), "mesolite-planted-"));
  const file = join(directory, "sim.mjs");
  try {
    await build({
      input: fileURLToPath(new URL("../dist/index.js", import.meta.url)),
      platform: "node",
      checks: { pluginTimings: false },
      resolve: { mainFields: ["module", "main"] },
      plugins: [{ name: "plant-bug", load: { filter: { id: new RegExp(`/${built}$`) }, handler: () => source } }],
      output: { file, comments: false },
    });
    return await import(pathToFileURL(file).href);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
