// Runs one project after another on a cluster until the time is up, and reports the findings.
import { inspect } from "node:util";
import { scratchDir } from "../support/scratch.ts";
import { actions } from "./actions.ts";
import { drawProject } from "./checkout.ts";
import { type Cluster, deployers, openMachines, startCluster } from "./cluster.ts";
import { createEnvironments, environmentActions } from "./environment-actions.ts";
import { Environments } from "./environments.ts";
import { Random } from "./random.ts";
import { create } from "./releases.ts";
import { drawSteps, formatSteps, parseSteps, shrink, type Step } from "./steps.ts";
import { Finding, type Transcript } from "./transcript.ts";
import { Trial } from "./trial.ts";

interface Options {
  readonly minutes: number;
  readonly seed: number;
  /** A released commit to test instead of this checkout. */
  readonly release: string | undefined;
  /** Continues with a new project after a finding, instead of shortening its steps. */
  readonly keepsGoing: boolean;
  /** Sequences to run instead of random ones. */
  readonly replays: readonly string[];
  /** Draws only the sequences of this first action. */
  readonly only: string | undefined;
  readonly isVerbose: boolean;
}

interface Counts {
  passed: number;
  failed: number;
}

interface Played {
  readonly steps: readonly Step[];
  readonly failure?: { readonly rule: string | undefined; readonly summary: string; readonly details: string };
}

/** A new project has other kinds of mounts, and keeps a reproduction short. */
const stepsPerProject = 15;
const maxShrinkMs = 180_000;
let projects = 0;

/** Each kind of sequence has its own first action, and the actions that may follow. */
const sequenceKinds = { create: Object.keys(actions), environments: Object.keys(environmentActions) };

export async function runSoak(options: Options): Promise<Counts> {
  const counts = { passed: 0, failed: 0 };
  const scratch = scratchDir("soak");
  const interrupted = new Promise<never>((_, reject) => {
    for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => reject(new Error(`Interrupted by ${signal}`)));
  });
  interrupted.catch(() => {}); // A signal can arrive while the machines boot.
  try {
    const replays = options.replays.map((text) => parseSteps(text, sequenceKinds));
    console.log(`soak: seed ${options.seed}, starting a cluster of ${options.release ?? "this checkout"}`);
    const machines = await openMachines(scratch.path, options.release);
    const work = async (): Promise<void> =>
      soak(await startCluster(machines, options.release), replays.length > 0 ? replays : drawSequences(options), options, counts);
    try {
      await Promise.race([work(), interrupted]);
    } finally {
      await machines.close();
    }
  } catch (error) {
    counts.failed++;
    console.log(`FAILED: soak: ${inspect(error)}`);
  } finally {
    scratch.remove();
  }
  return counts;
}

/** Yields the steps of each project, taking the kinds in turn. The time starts with the first one, and each kind gets a share. */
function* drawSequences({ seed, minutes, only }: Options): Generator<Iterable<Step>> {
  const kinds = Object.entries(sequenceKinds)
    .filter(([first]) => first === (only ?? first))
    .map(([first, later]) => [drawSteps([first], seed), drawSteps(later, seed)] as const);
  const endMs = performance.now() + minutes * 60_000;
  function* sequence([firstSteps, laterSteps]: (typeof kinds)[number]): Generator<Step> {
    const untilMs = Math.min(endMs, performance.now() + (minutes * 60_000) / kinds.length);
    yield firstSteps.next().value;
    for (let count = 0; count < stepsPerProject && performance.now() < untilMs; count++) yield laterSteps.next().value;
  }
  for (let count = 0; count < kinds.length || performance.now() < endMs; count++) yield sequence(kinds[count % kinds.length]!);
}

async function soak(cluster: Cluster, sequences: Iterable<Iterable<Step>>, options: Options, counts: Counts): Promise<void> {
  for (const sequence of sequences) {
    const played = await play(cluster, sequence, options);
    counts.passed += played.steps.length - (played.failure ? 1 : 0);
    if (!played.failure) continue;
    counts.failed++;
    console.log(`FAILED: soak: ${played.steps.at(-1)?.action}: ${played.failure.summary}`);
    const { steps, failure } = options.keepsGoing ? played : await shorten(cluster, played, options);
    const release = options.release === undefined ? "" : ` --release ${options.release}`;
    console.log(`${failure?.details}\nTo repeat them: npm run soak --${release} --replay ${formatSteps(steps)}\n`);
    if (!options.keepsGoing) return;
  }
}

async function shorten(cluster: Cluster, original: Played, options: Options): Promise<Played> {
  const untilMs = performance.now() + maxShrinkMs;
  let shortest = original;
  await shrink(original.steps, async (candidate) => {
    if (performance.now() > untilMs) return false;
    console.log(`Trying to reproduce it in ${candidate.length} steps`);
    const played = await play(cluster, candidate, options);
    const isSame =
      played.failure !== undefined && played.failure.rule === original.failure?.rule && played.steps.at(-1) === candidate.at(-1);
    if (isSame) shortest = played;
    return isSame;
  });
  return shortest;
}

/** Performs steps on a new project, up to the first finding. */
async function play(cluster: Cluster, sequence: Iterable<Step>, { isVerbose }: Options): Promise<Played> {
  const steps: Step[] = [];
  let trial: Transcript | undefined;
  try {
    for (const step of sequence) {
      trial ??= begin(cluster, step, isVerbose ? console.log : () => {});
      steps.push(step);
      if (!(await perform(trial, step))) steps.pop();
    }
    return { steps };
  } catch (error) {
    if (!trial) throw error;
    const [rule, summary] = error instanceof Finding ? [error.rule, error.message] : [undefined, inspect(error)];
    return { steps, failure: { rule, summary, details: await describe(trial) } };
  } finally {
    await trial?.discard();
  }
}

function begin(cluster: Cluster, { action, seed }: Step, log: (text: string) => void): Transcript {
  const name = `shop${++projects}`;
  return action === "create"
    ? new Trial(cluster, drawProject(name, new Random(seed)), log)
    : new Environments(cluster, name, log);
}

/** Returns whether the action applied to the project. */
async function perform(trial: Transcript, step: Step): Promise<boolean> {
  const [startedMs, commands, results] = [performance.now(), trial.commands.length, trial.results.length];
  const random = new Random(step.seed);
  if (trial instanceof Trial) {
    trial.deployer = random.pick(deployers);
    await (actions[step.action] ?? create)(trial, random);
  } else if (trial instanceof Environments) await (environmentActions[step.action] ?? createEnvironments)(trial, random);
  if (trial.commands.length === commands) return false;
  await trial.write();
  const notes = [
    ...trial.results.slice(results).map(({ outcome }) => outcome),
    `${Math.round((performance.now() - startedMs) / 1_000)} s`,
  ];
  console.log(`ok ${trial.directory} ${trial.user} ${formatSteps([step])} (${notes.join(", ")})`);
  return true;
}

async function describe({ cluster, group, results, commands }: Transcript): Promise<string> {
  const sections = {
    "Output of the last command": results.at(-1)?.output ?? "",
    "State of the project": (await cluster.laptop.attempt(`mesolite explain ${group}`)).output,
    Commands: commands.join("\n"),
  };
  return Object.entries(sections)
    .map(([title, text]) => `${title}:\n${text.trimEnd().replaceAll(/^/gm, "    ")}`)
    .join("\n");
}
