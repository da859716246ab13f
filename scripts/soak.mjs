// npm run soak: performs random everyday actions on a Compose project, and checks that none loses or hides data. Needs root and the
// packages of scripts/setup-debian.sh. See docs/internals/soak-testing.md.
import { parseArgs } from "node:util";
import { checkNode, ensureBuilt, ensureInstalled, fail } from "./prepare.mjs";

const usage =
  "usage: npm run soak -- [--minutes 10] [--seed 1] [--only create|environments] [--release COMMIT] [--keep-going] [--replay STEPS] [--verbose]";

checkNode();
const options = readOptions();
if (process.getuid() !== 0) fail("soak: needs root, because the machines of the cluster are namespaces");
ensureInstalled();
ensureBuilt();
const { runSoak } = await import("../tests/soak/run-soak.ts");
const { passed, failed } = await runSoak(options);
console.log(`${passed} passed, ${failed} failed, 0 skipped`);
process.exit(failed === 0 ? 0 : 1);

function readOptions() {
  try {
    const { values } = parseArgs({
      options: {
        minutes: { type: "string", default: "10" },
        seed: { type: "string", default: String(Math.floor(Math.random() * 1e6)) },
        only: { type: "string" },
        release: { type: "string" },
        "keep-going": { type: "boolean", default: false },
        replay: { type: "string", multiple: true, default: [] },
        verbose: { type: "boolean", default: false },
      },
    });
    const [minutes, seed] = [Number(values.minutes), Number(values.seed)];
    if (!(minutes > 0)) throw new Error(`--minutes ${values.minutes}: expected a number above 0`);
    if (!Number.isInteger(seed)) throw new Error(`--seed ${values.seed}: expected a whole number`);
    if (![undefined, "create", "environments"].includes(values.only))
      throw new Error(`--only ${values.only}: unknown first action`);
    const { only, release, replay: replays, "keep-going": keepsGoing, verbose: isVerbose } = values;
    return { minutes, seed, only, release, replays, keepsGoing, isVerbose };
  } catch (error) {
    fail(`soak: ${error.message}\n${usage}`);
  }
}
