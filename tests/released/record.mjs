// Usage: node tests/released/record.mjs CHECKOUT > tests/released/COMMIT.txt
// Records the response fields of a built checkout of a release. It listens on ports 7350 to 7352.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { startScenario } from "./responses.mjs";

const dir = mkdtempSync(join(tmpdir(), "mesolite-record-"));
const { sample, stop } = await startScenario(resolve(process.argv[2]), dir, [7350, 7351, 7352]);
try {
  await delay(60_000); // Wait for the tasks to start, fail or pass their checks.
  const samples = [];
  for (let count = 0; count < 5; count++) samples.push(await delay(3_000).then(sample));
  for (const [request, [status, ...fields]] of Object.entries(samples[0])) {
    // The release lacks the route or the feature, unless the scenario expects an error.
    if (!status.startsWith("status 2") && !/(none|invalid|locked)$/.test(request)) continue;
    // Which statistics a container has depends on the machine's cgroups.
    const stable = fields.filter(
      (field) => !field.includes(".statistics.") && samples.every((one) => one[request].includes(field)),
    );
    console.log([request, status, ...stable.toSorted()].join("\n\t"));
  }
} finally {
  await stop();
  rmSync(dir, { recursive: true, force: true });
}
