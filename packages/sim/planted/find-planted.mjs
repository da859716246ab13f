// Usage: node find-planted.mjs INDEX MAX_SEEDS
//
// Injects the bug at INDEX in planted-bugs.json, and runs up to MAX_SEEDS seeds until one fails. If the bug has a known failing
// seed, that seed runs first. Prints the failing seed and the violation. Exits with status 1 if no seed fails.
import { readFileSync } from "node:fs";
import { register } from "node:module";

const [index, maxSeeds] = process.argv.slice(2).map(Number);
const bug = JSON.parse(readFileSync(new URL("planted-bugs.json", import.meta.url), "utf8"))[index];
const built = bug.file.replace("/src/", "/dist/").replace(/\.ts$/, ".js");
const data = { url: new URL(`../../../${built}`, import.meta.url).href, find: bug.find, replace: bug.replace };
register("./load-planted.mjs", import.meta.url, { data });
const { runSeeds } = await import("@mesolite/sim");

const seeds = Array.from({ length: maxSeeds }, (_, index) => index + 1);
for (const seed of bug.seed === undefined ? seeds : [bug.seed, ...seeds.slice(0, -1)]) {
  const [failure] = runSeeds(seed, 1).failures;
  if (failure === undefined) continue;
  console.log(failure.split("\n", 1)[0]);
  process.exit(0);
}
console.log(`not found within ${maxSeeds} seeds: ${bug.name}`);
process.exitCode = 1;
