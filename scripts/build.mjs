// npm run build: installs when needed, compiles every package and bundles the web pages.
import { build, checkNode, ensureBuilt, ensureInstalled, isClonedByNpm, unlinkClone } from "./prepare.mjs";

checkNode();
ensureInstalled();
// npm prepares its clone twice, when it has installed there and when it packs it, and nothing changes in between.
if (isClonedByNpm) ensureBuilt();
else build();
unlinkClone();
