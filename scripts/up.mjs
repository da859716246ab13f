// npm run up: starts a whole cluster on this machine. Installs and builds if needed, then runs `mesolite up`.
import { checkNode, ensureBuilt, ensureInstalled } from "./prepare.mjs";

checkNode();
ensureInstalled();
ensureBuilt();
// Import the CLI instead of spawning it, so that Ctrl-C reaches the cluster directly. The default directory is ./var of this
// checkout.
process.argv.splice(1, 1, "mesolite", "up");
await import("../dist/mesolite.js");
