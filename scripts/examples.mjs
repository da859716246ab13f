// npm run examples: runs the commands in every example's README; `npm run examples -- hadoop` runs one example. It needs root,
// takes half an hour, and downloads a gigabyte the first time. `npm run test:slow` includes short versions of some examples.
import { spawnSync } from "node:child_process";
import { checkNode, ensureBuilt, ensureInstalled, root } from "./prepare.mjs";

checkNode();
ensureInstalled();
ensureBuilt();
const vitest = ["node_modules/vitest/vitest.mjs", "run", "--config", "examples/vitest.config.ts", ...process.argv.slice(2)];
process.exit(spawnSync(process.execPath, vitest, { cwd: root, stdio: "inherit" }).status ?? 1);
