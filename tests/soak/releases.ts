// The actions that apply, roll back or remove the project.
import { isDeepStrictEqual } from "node:util";
import { boxImage, waitMs } from "./cluster.ts";
import { type Edit, edited, edits, pickService, serviceOf } from "./edits.ts";
import { crashAll, injectFault } from "./faults.ts";
import {
  afterConsent,
  exposedValues,
  mountsAtStake,
  type Outcome,
  photosAtStake,
  type Project,
  withVolumeNames,
} from "./model.ts";
import type { Random } from "./random.ts";
import { expectNone } from "./transcript.ts";
import type { Trial } from "./trial.ts";

export const timeout = `--timeout ${waitMs / 1_000}secs`;
/** Scripts always pass `--yes`, so it must not count as consent to lose data. */
export const plainApply = `mesolite apply --yes ${timeout}`;
/** The two deployers take turns to replace the values of untracked files. The sequences of environments give no such consent. */
export const apply = `${plainApply} --accept-other-values`;
const anyOutcome: readonly Outcome[] = ["succeeded", "refused", "failed"];

export async function create(trial: Trial, random: Random): Promise<void> {
  await trial.publishImage(trial.project.image);
  await release(trial, random, trial.project);
}

export async function applyEdit(trial: Trial, random: Random, edit: Edit): Promise<void> {
  const next = edited(trial.project, random, edit);
  if (!isDeepStrictEqual(next, trial.project)) await release(trial, random, next);
}

export async function applyTwice(trial: Trial, random: Random): Promise<void> {
  await release(trial, random, trial.project);
  await trial.run(apply);
  await trial.expectUnchanged();
}

export async function preview(trial: Trial, random: Random): Promise<void> {
  const next = edited(trial.project, random, edits["edit-variable"], edits["edit-secret"], edits["edit-code"]);
  await trial.checkOut(next);
  const { output } = await trial.run("mesolite plan");
  expectNone([trial.project, next].flatMap((project) => exposedValues(project, output)));
  await trial.expectUnchanged();
}

/** Consent would start a second project, so the deployer never gives it. */
export async function renameProject(trial: Trial, random: Random): Promise<void> {
  const next = { ...trial.project, name: random.word(`${trial.directory}-`) };
  await trial.checkOut(next);
  if ((await trial.run(apply, ["succeeded", "refused"])).outcome === "refused") return trial.expectUnchanged();
  trial.releases.clear();
  await trial.expectRunning(next);
}

export async function moveTag(trial: Trial, random: Random): Promise<void> {
  await trial.publishImage(random.word("version"));
  await applyEdit(trial, random, edits["edit-service"]);
}

export async function pull(trial: Trial, random: Random): Promise<void> {
  if (trial.newestImage === trial.project.image) await trial.publishImage(random.word("version"));
  await release(trial, random, { ...trial.project, image: trial.newestImage }, `${apply} --pull`);
}

export async function forgetEnvFile(trial: Trial): Promise<void> {
  await trial.checkOut(trial.project, ({ ".env": _omitted, ...files }) => files);
  await trial.run(apply, ["refused"]);
  await trial.expectUnchanged();
}

export async function expireByMistake(trial: Trial): Promise<void> {
  await trial.checkOut(trial.project);
  await trial.run(`${apply} --expires 1s`, ["refused"]);
  await trial.expectUnchanged();
}

export async function stopAndStart(trial: Trial, random: Random): Promise<void> {
  const { project } = trial;
  await trial.run(`mesolite stop ${trial.group} ${timeout}`);
  await trial.expectRunning({ ...project, services: [] });
  if (random.coin()) await injectFault(trial, random);
  await trial.run(`mesolite start ${trial.group} ${timeout}`);
  await trial.expectRunning(project);
}

/** One deployer rotates the secret, and the other still has the previous file. */
export async function applyOutdatedSecret(trial: Trial, random: Random): Promise<void> {
  const { secret } = trial.project;
  await applyEdit(trial, random, edits["edit-secret"]);
  trial.deployer = trial.deployer === "ann" ? "bob" : "ann";
  await trial.checkOut({ ...trial.project, secret });
  await trial.run(apply, ["succeeded", "refused"]);
  await trial.expectUnchanged();
}

/** Applies another project that gets the same name from its directory. */
export async function applyOtherFile(trial: Trial, random: Random): Promise<void> {
  await trial.checkOut(trial.project);
  const other = `../other/${trial.directory}`;
  const path = random.pick(["compose.monitoring.yaml", `${other}/compose.yaml`]);
  const write = `mkdir -p ${other}; echo 'services: { metrics: { image: "${boxImage}" } }' > ${path}`;
  const { outcome } = await trial.run(`${write}; ${apply} -f ${path}`, ["succeeded", "refused"]);
  if (outcome === "succeeded") await trial.run(`mesolite remove ${trial.group}/metrics`);
  await trial.expectUnchanged();
}

export async function failMigration(trial: Trial, random: Random): Promise<void> {
  const next = edited(trial.project, random, edits["edit-secret"], edits["edit-code"], edits["edit-service"]);
  next.otherServices = { migrate: { image: boxImage, command: ["false"] } };
  for (const service of next.services)
    service.keys = { depends_on: { migrate: { condition: "service_completed_successfully" } } };
  await trial.checkOut(next);
  await trial.run(apply, ["failed"]);
  await trial.expectUnchanged();
  await crashAll(trial);
}

export async function releaseCrashingService(trial: Trial, random: Random): Promise<void> {
  const next = edited(trial.project, random, edits["edit-secret"], edits["edit-code"]);
  pickService(next, random).keys = { command: ["false"], healthcheck: { test: ["CMD", "false"] } };
  await trial.checkOut(next);
  await trial.run(`${apply} --no-wait; sleep ${random.below(10)}`);
  await trial.run(`mesolite rollback ${trial.group} ${timeout}`);
  await trial.expectRunning();
  await crashAll(trial);
}

export async function releaseOversizedService(trial: Trial, random: Random): Promise<void> {
  const next = structuredClone(trial.project);
  Object.assign(serviceOf(next, "db"), { keys: { mem_reservation: "900g" } }, random.coin() && { name: random.word("db") });
  await trial.checkOut(next);
  await trial.run(`${apply} --no-wait`, ["refused"]);
  await trial.expectUnchanged();
}

export async function undoEdit(trial: Trial, random: Random): Promise<void> {
  const before = trial.project;
  const next = drawChange(trial, random);
  await release(trial, random, next);
  if (trial.project !== next) return;
  await trial.write();
  await rollBack(trial, random, before, timeout);
}

export async function rollBackFurther(trial: Trial, random: Random): Promise<void> {
  // Marathon keeps ten releases, including those that failed.
  const newest = Math.max(...trial.releases.keys());
  const target = random.pick([...trial.releases].filter(([number]) => number < newest && number >= newest - 4));
  if (target) await rollBack(trial, random, target[1], `--to ${target[0]} ${timeout}`);
}

export async function removeAndApply(trial: Trial, random: Random): Promise<void> {
  const { project } = trial;
  const deletesData = random.below(4) === 0;
  await trial.run(`mesolite remove -r ${trial.group} --yes${deletesData ? " --volumes" : ""}`);
  await trial.expectRunning({ ...project, services: [] });
  trial.releases.clear();
  if (deletesData) trial.ledger = {};
  await release(trial, random, deletesData ? { ...project, image: trial.newestImage } : project);
}

/** Deleting a service from the file does not give up its data. */
export async function dropServiceAndReturn(trial: Trial, random: Random): Promise<void> {
  const { project } = trial;
  const dropped = pickService(project, random);
  const next = { ...project, services: project.services.filter((service) => service !== dropped) };
  await trial.checkOut(next);
  await trial.run(apply);
  await trial.expectRunning(next);
  await (random.coin() ? release(trial, random, project) : rollBack(trial, random, project, timeout));
}

export function pressCtrlC(trial: Trial, random: Random): Promise<void> {
  // The delay is a part of the first release's duration, so that the signal can hit every phase on a fast or a busy host.
  const delayMs = 100 + random.below(trial.results[0]?.durationMs ?? 0);
  return disturbRelease(trial, random, () => trial.run(`timeout -s INT ${delayMs / 1_000} ${apply}`, anyOutcome));
}

export function releaseDuringFault(trial: Trial, random: Random): Promise<void> {
  return disturbRelease(
    trial,
    random,
    async () => (await Promise.all([trial.run(apply, anyOutcome), injectFault(trial, random)]))[0],
  );
}

/** The cluster must end up with the whole release or none of it, and repeating the command must work. */
async function disturbRelease(trial: Trial, random: Random, attempt: () => Promise<{ outcome: Outcome }>): Promise<void> {
  const next = drawChange(trial, random);
  await trial.checkOut(next);
  const { outcome } = await attempt();
  await trial.settle();
  await trial.expectRunning(...{ succeeded: [next], refused: [trial.project], failed: [next, trial.project] }[outcome]);
  await trial.write();
  await release(trial, random, next);
}

/** The new code ensures that the change is a release. */
function drawChange({ project }: Trial, random: Random): Project {
  return edited(project, random, edits["edit-code"], random.pick(Object.values<Edit>(edits)) as Edit);
}

async function release(trial: Trial, random: Random, next: Project, command = apply): Promise<void> {
  await trial.checkOut(next);
  await request(trial, random, next, command);
}

async function rollBack(trial: Trial, random: Random, target: Project, options: string): Promise<void> {
  const secret = trial.secrets.get(target.secret.name) ?? target.secret;
  const before = trial.project;
  const outcome = await request(trial, random, { ...target, secret }, `mesolite rollback ${trial.group} ${options}`);
  if (outcome === "succeeded") trial.project = withVolumeNames(trial.project, before);
}

/**
 * A change may be refused only if data is at stake. The deployer then abandons it or consents, after which it must succeed.
 * @returns the outcome without consent
 */
async function request(trial: Trial, random: Random, next: Project, command: string): Promise<Outcome> {
  const atStake = [...mountsAtStake(trial.project, next), ...photosAtStake(trial.project, next)];
  const consents = random.coin();
  let result = await trial.run(command, atStake.length > 0 ? ["succeeded", "refused"] : ["succeeded"]);
  const { outcome } = result;
  if (outcome === "refused") {
    await trial.expectUnchanged();
    if (!consents) return outcome;
    trial.ledger = afterConsent(trial.ledger, trial.project, next);
    result = await trial.run(`${command} --accept-data-loss`);
  }
  await trial.expectRunning(next);
  expectNone(exposedValues(next, result.output));
  const number = /^Release (\d+) of \S+ succeeded/m.exec(result.output)?.[1];
  if (number) trial.releases.set(Number(number), next);
  return outcome;
}
