// Stands in for an agent that the test kills. Launches the containers listed in the given file, prints each outcome, and keeps
// running. It uses the built package, so run `tsc -b packages/containers` first.
import { readFileSync } from "node:fs";
import { chooseIsolators, ProcessContainerizer, startLaunching } from "../dist/index.js";

const { options, specs } = JSON.parse(readFileSync(process.argv[2], "utf8"));
const launching = startLaunching({ ...options, log: () => {} });
const isolators = chooseIsolators(undefined, { ...options, runner: launching.runner });
const containerizer = new ProcessContainerizer({ ...options, isolators, log: () => {} }, launching);
await containerizer.recover([]);
console.log(JSON.stringify({ helperPid: launching.runner.helperPid }));
for (const spec of specs) void containerizer.launch(spec, 1).then((outcome) => console.log(JSON.stringify(outcome)));
setInterval(() => {}, 1000);
