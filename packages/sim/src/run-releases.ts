import { Random, secretPrefix } from "@mesolite/base";
import { decodeBase64, decodeUtf8 } from "@mesolite/wire";
import { type Fault, faultKinds, runFaultPhase } from "./faults/fault-phase.ts";
import { project, WholeReleases } from "./invariants/whole-releases.ts";
import { openSimSeal } from "./nodes/secrets.ts";
import { Violation } from "./violation.ts";
import { changePreview, checkPreviewExpired } from "./workloads/preview-operator.ts";
import { ProtectionOperator } from "./workloads/protection-operator.ts";
import { World } from "./world.ts";

const faultPhaseMs = 10 * 60_000;
/** Exceeds Marathon's reconciliation interval. */
const settleMs = 15 * 60_000;
/** More than any agent has. */
const excessiveCpus = 100;

/**
 * Releases a project with a secret and rolls it back, also during deployments, while daemons crash and the network fails.
 * @returns the number of accepted rollbacks
 * @throws Violation
 */
export function runReleases(seed: number): number {
  const draw = new Random(seed ^ 0x2e1ea5e);
  const agents = Array.from({ length: 3 }, () => ({ cpus: 8, memMiB: 4096 }));
  const world = new World(seed, { agents, frameworks: 1, masters: 1, marathons: draw.pick([1, 3]) });
  const { queue, clients } = world;
  const whole = new WholeReleases(({ sealed, name }) => decodeUtf8(openSimSeal(decodeBase64(sealed)!, name)!));
  const protection = new ProtectionOperator();
  let [sent, secret, rollbacks] = [0, 1, 0];

  function act(isRepair = false): void {
    const state = world.leadingMarathon?.marathon?.state;
    if (!state) return;
    whole.check(state);
    if (!isRepair) changePreview(clients.operators.marathon, draw, state);
    if (!isRepair) protection.act(clients.operators.marathon, draw, state);
    const { marathon } = clients.operators;
    if (draw.chance(0.35))
      return marathon.write("rollBack", "*", { method: "POST", path: `/v2/releases${project.id}/rollback` }, (status) => {
        if (status === 200) rollbacks++;
      });
    if (draw.chance(0.3)) secret++;
    const isStuck = !isRepair && rollbacks > 0 && draw.chance(0.3);
    const optional = ["cache", "worker"].filter(() => draw.chance(0.5));
    const commands = Object.fromEntries([
      [project.web, `web ${++sent}`],
      [project.unchanged, "db"],
      ...optional.map((name) => [`${project.id}/${name}`, `${name} ${draw.int(2)}`] as const),
    ] as const);
    const release = { commands, secret: isStuck ? -sent : secret };
    whole.sent(release);
    const body = {
      definitions: [
        { id: project.id, apps: Object.entries(commands).map(([id, cmd]) => appOf(id, cmd, isStuck && id === project.web)) },
      ],
      secrets: { [project.secret]: { value: String(release.secret) } },
    };
    const query = { force: [String(isRepair || draw.chance(0.5))] };
    marathon.write("reapply", "*", { method: "POST", path: "/v2/releases", query, body }, (status) => {
      if (status === 200) whole.acknowledged(state);
    });
  }

  world.start();
  for (const other of [clients.machines, clients.evacuations, clients.jobs, clients.batch, world.tenants]) other?.settle();
  for (const other of [...world.frameworks, world.keeper, world.tenants, clients.canaries]) other?.stop();
  for (let atMs = 5_000; atMs < faultPhaseMs; atMs += draw.int(30_000)) queue.after(atMs, () => act());
  world.run(60_000);
  runFaultPhase(world, draw, faultPhaseMs, Object.fromEntries(faultKinds.map((kind) => [kind, 0])) as Record<Fault, number>);
  world.heal();
  for (let leftMs = settleMs; leftMs > 0; leftMs -= 60_000) {
    clients.operators.master.settle();
    if (world.leadingMarathon?.marathon?.state.root.apps.get(project.web)?.cpus === excessiveCpus) act(true);
    world.run(60_000);
  }
  checkSettled(world, whole, protection);
  return rollbacks;
}

function appOf(id: string, cmd: string, isStuck: boolean): object {
  const usesSecret = { env: { KEY: { secret: "key" } }, secrets: { key: { source: project.secret } } };
  return {
    id,
    cmd,
    cpus: isStuck ? excessiveCpus : 0.1,
    mem: 16,
    maxLaunchDelaySeconds: 60,
    ...(id !== project.unchanged && usesSecret),
  };
}

/** Exactly the apps of the newest release run, and every release has an outcome. */
function checkSettled({ leadingMarathon, agents }: World, whole: WholeReleases, protection: ProtectionOperator): void {
  const state = leadingMarathon?.marathon?.state;
  if (!state) throw new Violation("releases", "no Marathon leads at quiescence");
  whole.check(state);
  checkPreviewExpired(state);
  protection.check(state);
  const releases = state.releases.of(project.id);
  const open = releases.find(({ outcome }) => outcome === "deploying");
  if (open) throw new Violation("releases", `release ${open.number} has no outcome at quiescence`);
  const wanted = (releases.at(-1)?.content.apps ?? []).map(({ cmd = "" }) => cmd).sort();
  const running = agents
    .flatMap(({ host }) => host.alive())
    .flatMap(({ taskId, command }) => (taskId.startsWith("shop_") && command.kind === "shell" ? command.value : []))
    .sort();
  if (running.join() !== wanted.join()) throw new Violation("releases", `${running.join()} run instead of ${wanted.join()}`);
  const values = agents
    .flatMap(({ host }) => host.alive())
    .flatMap(({ taskId, environment }) => (taskId.startsWith("shop_") ? (environment["KEY"] ?? []) : []))
    .map((text) => decodeUtf8(decodeBase64(text.slice(secretPrefix.length))!));
  whole.checkValues(state, values);
}
