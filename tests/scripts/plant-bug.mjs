// NODE_OPTIONS loads this module into every process of a run. It applies the first planted bug, which the first seeds detect.
import { readFileSync } from "node:fs";
import { register } from "node:module";

const directory = new URL("../../packages/sim/planted/", import.meta.url);
const [bug] = JSON.parse(readFileSync(new URL("planted-bugs.json", directory), "utf8"));
const built = bug.file.replace("/src/", "/dist/").replace(/\.ts$/, ".js");
const data = { url: new URL(`../../${built}`, import.meta.url).href, find: bug.find, replace: bug.replace };
register("./load-planted.mjs", directory, { data });
