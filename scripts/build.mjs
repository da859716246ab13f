// npm run build: installs dependencies if needed, compiles every package and bundles the web UI.
import { build, checkNode, ensureBuilt, ensureInstalled, isClonedByNpm, unlinkClone } from "./prepare.mjs";

checkNode();
ensureInstalled();
// For a git dependency, npm runs `prepare` twice on the same clone: after installing and before packing. Build only once.
if (isClonedByNpm) ensureBuilt();
else build();
unlinkClone();
