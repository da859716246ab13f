// An array runs beside the project while a daemon fails, and must deliver the result of every rank.
import { eventually } from "../support/eventually.ts";
import { waitMs } from "./cluster.ts";
import { injectFault } from "./faults.ts";
import type { Random } from "./random.ts";
import { expectNone } from "./transcript.ts";
import type { Trial } from "./trial.ts";

export async function runArrayDuringFault(trial: Trial, random: Random): Promise<void> {
  const run = (lines: string): Promise<string> =>
    trial.cluster.laptop.run(`export MESOLITE_CONTEXT=${trial.deployer}\n${lines}`, waitMs);
  const script = `sleep ${1 + random.below(4)}; mkdir -p out; echo $MARATHON_JOB_RANK > out/$MARATHON_JOB_RANK`;
  const command = `mesolite run --array 8 --max-concurrent 3 --retries 3 --cpus 0.1 --output out --detach -- sh -c '${script}'`;
  trial.record(command);
  const job = (await run(`${command} 2> /dev/null`)).trim();
  await injectFault(trial, random);
  await eventually("the array finishes", async () => (await run(`mesolite job ${job}`)).includes("ranks succeeded"), waitMs);
  const results = await run(`mesolite cp ${job}:out ${job} > /dev/null; cat ${job}/* | xargs`);
  expectNone(results === "0 1 2 3 4 5 6 7\n" ? [] : [{ rule: "outcome", text: `the array has the results ${results}` }]);
  await trial.expectRunning();
}
