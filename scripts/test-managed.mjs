// npm run test:managed: tests the life cycle and everyday operation of a cluster from `mesolite init`, in network namespaces.
// It needs root and ZooKeeper.
import { spawnSync } from "node:child_process";
import { checkNode, ensureBuilt, ensureInstalled, root } from "./prepare.mjs";

checkNode();
ensureInstalled();
ensureBuilt();
const vitest = ["node_modules/vitest/vitest.mjs", "run", "--config", "tests/managed/vitest.config.ts", ...process.argv.slice(2)];
process.exit(spawnSync(process.execPath, vitest, { cwd: root, stdio: "inherit" }).status ?? 1);
