import { type Random, labelsWith } from "@mesolite/base";
import { allVolumes, type App, type MarathonState } from "@mesolite/marathon";
import { AcknowledgedWrites, type Contents } from "../invariants/acknowledged-writes.ts";
import { drawBeforeKill } from "../invariants/commands-before-kill.ts";
import { sickCheck } from "../nodes/agent-node.ts";
import type { MarathonBackups } from "../nodes/marathon-backups.ts";
import type { MarathonNode, MarathonRequest } from "../nodes/marathon-node.ts";
import { drawHistoryRequest } from "./history-operator.ts";
import type { SecretOperator } from "./secret-operator.ts";

/**
 * The limits on the number of apps and their instances. They are low so that all apps fit into the smallest cluster next to the
 * batch frameworks. A full cluster would never settle.
 */
const maxApps = 3;
const maxInstances = 3;
/**
 * The maximum number of instances of an app that requires distinct hosts. The smallest cluster must be able to place them all.
 */
const maxDistinct = 2;

interface AppScript {
  readonly id: string;
  readonly distinctHosts: boolean;
  readonly keepsData: boolean;
  /** The request body that created the app. */
  readonly definition: unknown;
  /** For a pod, its most recently requested definition. */
  pod?: PodScript | undefined;
}

/**
 * The settings for three operations: rollbacks, backups, and group updates that drop apps. Only some simulated clusters have
 * these operations.
 */
interface HistoryScript {
  readonly random: Random;
  readonly backups: MarathonBackups | undefined;
}

interface PodScript {
  readonly id: string;
  readonly instances: number;
  /** One command per container. */
  readonly commands: readonly string[];
  /** Whether the last container fails its health check. */
  readonly isUnhealthy: boolean;
  /** The deadline and canary settings. */
  readonly upgrade?: Record<string, unknown>;
}

/** Resizes, adds or drops volumes, or changes the ports. The smallest size is too small for the simulated data. */
function drawVolumes(random: Random): Record<string, unknown> {
  const paths = random.pick([["data"], ["data"], ["data", "logs"], ["data", "logs"], ["logs"], []]);
  const volumes = paths.map((containerPath) => ({
    containerPath,
    persistent: { size: random.pick([16, 24, 32, 48, undefined]) },
  }));
  const portDefinitions = Array.from({ length: 1 + random.int(2) }, () => ({ port: 0 }));
  return { container: { type: "MESOS", volumes }, ...(random.chance(0.3) && { portDefinitions }) };
}

function podBody({ id, instances, commands, isUnhealthy, upgrade }: PodScript): unknown {
  const check = { exec: { command: { shell: sickCheck } }, gracePeriodSeconds: 5, intervalSeconds: 5, maxConsecutiveFailures: 2 };
  const containers = commands.map((shell, i) => ({
    name: `c${i}`,
    exec: { command: { shell } },
    resources: { cpus: 0.01, mem: 8 }, // Kept small, because the pod's executor already uses as many resources as an app.
    endpoints: [{ name: `e${i}`, hostPort: 0 }],
    volumeMounts: [{ name: "shared", mountPath: "shared" }],
    ...(isUnhealthy && i === commands.length - 1 && { healthCheck: check }),
  }));
  const scheduling = { backoff: { maxLaunchDelay: 60 }, upgrade };
  return { id, containers, scheduling, volumes: [{ name: "shared" }], scaling: { kind: "fixed", instances } };
}

/** There are fewer routes than apps, so that apps often claim a route that another app has, or has just released. */
function drawRoutes(random: Random): Record<string, unknown> {
  const host = "shop.example.com";
  const [hasRoute, hasPort] = [random.chance(0.5), random.chance(0.5)];
  // These two overlap, although their claim keys differ.
  const port = hasRoute ? { listen: "127.0.0.1:8080" } : { listenPort: 8080 };
  return {
    expose: [
      ...(hasRoute ? [{ host, ...(hasPort && { allow: ["10.0.0.0/8"] }) }] : []),
      ...(hasPort ? [port, { host, group: "internal" }] : []),
    ],
  };
}

interface OptionalFeatures {
  readonly data?: Random | undefined;
  readonly history?: HistoryScript | undefined;
  readonly releases?: Random | undefined;
  readonly pods?: Random | undefined;
  readonly secrets?: SecretOperator | undefined;
  readonly beforeKill?: Random | undefined;
  readonly covering?: Random | undefined;
  readonly routes?: Random | undefined;
}

/** The ID of the `onEveryAgent` app, in simulated clusters that have one. */
const coveringId = "/all";

/**
 * An operator that creates, scales, updates, restarts and deletes apps through the REST API, rarely waiting for the previous
 * deployment to finish.
 */
export class MarathonOperator {
  /** Requests that were accepted, by kind. */
  readonly counts = {
    create: 0,
    scale: 0,
    update: 0,
    restart: 0,
    remove: 0,
    killTasks: 0,
    cancel: 0,
    rollBack: 0,
    dropApps: 0,
    reapply: 0,
    deleteVolume: 0,
    backUp: 0,
    restore: 0,
  };
  readonly writes = new AcknowledgedWrites("Marathon");
  readonly #leader: () => MarathonNode;
  readonly #random: Random;
  /**
   * The kinds of app commands and unreachable strategies that this seed prefers. With `isStubborn`, tasks are slow to terminate.
   * They also fail their health checks, so their agent kills them even during a partition.
   */
  readonly #bias: { readonly isBrief: boolean; readonly isPatient: boolean; readonly isStubborn: boolean };
  readonly #apps = new Map<string, AppScript>();
  #removals = 0;
  /** All apps that were ever created: a rollback or a restore may bring one back. */
  readonly #scripts = new Map<string, AppScript>();
  readonly #history: HistoryScript | undefined;
  /**
   * The random number generator for apps with persistent volumes, or undefined if the cluster has no such apps. Each optional
   * feature has its own generator, so that it does not affect clusters without the feature.
   */
  readonly #data: Random | undefined;
  /** Set if the cluster's deployments have deadlines and canaries. */
  readonly #releases: Random | undefined;
  /** Set if the cluster has pods. */
  readonly #pods: Random | undefined;
  /** Set if the cluster's apps refer to a secret that is repeatedly set and deleted. */
  readonly #secrets: SecretOperator | undefined;
  /** Set if the cluster's apps have a pre-kill command. */
  readonly #beforeKill: Random | undefined;
  /** Set if the cluster has an `onEveryAgent` app. */
  readonly #covering: Random | undefined;
  /** Set if the cluster's apps compete for routes. */
  readonly #routes: Random | undefined;
  #created = 0;

  constructor(
    leader: () => MarathonNode,
    random: Random,
    { data, history, releases, pods, secrets, beforeKill, covering, routes }: OptionalFeatures = {},
  ) {
    this.#covering = covering;
    this.#routes = routes;
    this.#secrets = secrets;
    this.#beforeKill = beforeKill;
    this.#releases = releases;
    this.#data = data;
    this.#history = history;
    this.#pods = pods;
    this.#leader = leader;
    this.#random = random;
    this.#bias = { isBrief: random.chance(0.4), isPatient: random.chance(0.55), isStubborn: random.chance(0.25) };
  }

  act(): void {
    if (this.#history?.random.chance(0.25)) return this.#actOnHistory(this.#history);
    if (this.#releases?.chance(0.2)) return this.#promote();
    if (this.#secrets?.random.chance(0.15)) return this.#secrets.act();
    if (this.#covering?.chance(0.25)) return this.#actOnCovering(this.#covering);
    const apps = [...this.#apps.values()];
    if (apps.length === 0 || (apps.length < maxApps && this.#random.chance(0.5))) return this.#create();
    const app = this.#random.pick(apps);
    if (app.pod && this.#pods) return this.#actOnPod(app, app.pod, this.#pods);
    const path = `/v2/apps${app.id}`;
    if (this.#routes?.chance(0.2))
      return this.write("update", app.id, { method: "PATCH", path, body: drawRoutes(this.#routes), query: this.#force() });
    switch (this.#random.int(10)) {
      case 0:
      case 1:
      case 2:
        return this.write("scale", app.id, {
          method: "PUT",
          path,
          body: { instances: this.#instances(app) },
          query: this.#force(),
        });
      case 3:
      case 4:
        return this.write("update", app.id, {
          method: "PUT",
          path,
          body: {
            ...this.#change(),
            ...(app.keepsData && this.#data && drawVolumes(this.#data)),
            ...(this.#routes?.chance(0.5) && drawRoutes(this.#routes)),
          },
          query: this.#force(),
        });
      case 5:
        return this.write("restart", app.id, { method: "POST", path: `${path}/restart`, query: this.#force() });
      case 6:
        return this.#remove(app);
      case 7:
        return this.#killTasks(app);
      case 8:
        return this.#cancel();
      default:
        return this.#read(app);
    }
  }

  /** Kills the tasks of an app that runs on this host, preferring an app that was just launched there. */
  killTasksOn(host: string): void {
    const there = [...(this.#leader().marathon?.state.instances.all() ?? [])].filter(({ agent }) => agent?.host === host);
    const { appId } = there.find(({ condition }) => condition === "Provisioned") ?? there[0] ?? {};
    const app = this.#apps.get(appId ?? "");
    if (app && !app.pod) this.#killTasks(app);
  }

  /** Called when Marathon has recovered from its store. */
  recovered(state: MarathonState): void {
    this.writes.checkRecovered(contentsOf(state));
  }

  /** Called when an operator has restored a backup, which intentionally undoes acknowledged writes. */
  restored(): void {
    this.writes.asked("*");
  }

  /**
   * Deletes missing volumes. After a restore, instances may wait for volumes that were destroyed after the backup was made. Only
   * an operator can decide to start those instances with empty volumes.
   */
  deleteMissingVolumes(): void {
    const { marathon } = this.#leader();
    const missing = marathon ? [...allVolumes(marathon.state)].filter(({ state }) => state === "missing") : [];
    for (const { id } of missing) this.write("deleteVolume", "*", { method: "DELETE", path: `/v2/volumes/${id}` });
  }

  /**
   * Wipes an instance if its agent is gone and its volume exists on no machine, as the manual recommends. Such instances would
   * otherwise wait indefinitely.
   */
  wipeLostInstances(isLost: (instanceId: string, agentId: string) => boolean): void {
    for (const { id, appId, goal, condition, task, agent, reservation } of this.#leader().marathon?.state.instances.all() ?? []) {
      const isWaiting = reservation && task && goal === "Running" && !condition.startsWith("Unreachable");
      if (!isWaiting || !isLost(id, agent?.agentId ?? "")) continue;
      const query = { wipe: ["true"], force: ["true"] };
      this.write("killTasks", appId, { method: "DELETE", path: `/v2/apps${appId}/tasks/${task.id}`, query });
    }
  }

  #actOnHistory({ random, backups }: HistoryScript): void {
    const state = this.#leader().marathon?.state;
    if (!state) return;
    this.#apps.clear();
    for (const [id, script] of this.#scripts) if (state.root.apps.has(id)) this.#apps.set(id, script);
    const absent = [...this.#scripts.values()].filter(({ id }) => !this.#apps.has(id)).reverse();
    const applied = [...this.#apps.values(), ...absent].slice(0, maxApps);
    const drawn = drawHistoryRequest(random, state, new Map(applied.map(({ id, definition }) => [id, definition])), backups);
    if (drawn?.kind === "reapply") for (const script of applied) this.#apps.set(script.id, script);
    if (drawn) this.write(drawn.kind, "*", drawn.request);
  }

  #remember(app: AppScript): void {
    this.#apps.set(app.id, app);
    this.#scripts.set(app.id, app);
  }

  /**
   * Stops apps from failing repeatedly, so that the cluster can settle. If an app's command exits or fails health checks, it is
   * replaced with a command that keeps running. Some of the other apps are restarted.
   * @returns the apps whose instances will all be replaced; in other apps, a cancelled deployment may leave instances of an older
   * version
   */
  settle(): ReadonlySet<string> {
    this.#secrets?.set();
    const replaced = new Set<string>();
    for (const app of this.#leader().marathon?.state.root.apps.values() ?? []) {
      const query = { force: ["true"] };
      if (app.pod) {
        const body = podBody({
          id: app.id,
          instances: app.instances,
          commands: app.pod.containers.map(() => "run"),
          isUnhealthy: false,
        });
        this.write("update", app.id, { method: "PUT", path: `/v2/pods${app.id}`, body, query });
        continue;
      }
      const path = `/v2/apps${app.id}`;
      const isUnhealthy = JSON.stringify(app.healthChecks).includes(sickCheck);
      const isFlapping = isUnhealthy || (app.cmd !== "run" && app.cmd !== "stubborn");
      const { deadlineSeconds, canary, ...upgradeStrategy } = app.upgradeStrategy;
      const isCautious = deadlineSeconds !== undefined || canary !== undefined;
      const body = { cmd: "run", ...(isUnhealthy && { healthChecks: [] }), ...(isCautious && { upgradeStrategy }) };
      if (isFlapping || isCautious) this.write("update", app.id, { method: "PUT", path, body, query });
      else if (this.#random.chance(0.5)) this.write("restart", app.id, { method: "POST", path: `${path}/restart`, query });
      else continue;
      replaced.add(app.id);
    }
    return replaced;
  }

  /**
   * Sends a random request for a pod. Pods have no partial updates, so scaling resends the whole pod with a different instance
   * count.
   */
  #actOnPod(app: AppScript, pod: PodScript, random: Random): void {
    const path = `/v2/pods${app.id}`;
    const kind = random.pick(["scale", "scale", "update", "update", "remove", "killTasks", "look"] as const);
    if (kind === "remove") return this.#remove(app, path);
    if (kind === "look") return ["", "::status", "::versions"].forEach((part) => this.#get(`${path}${part}`));
    if (kind === "killTasks") {
      const instances = this.#leader().marathon?.state.instances.ofApp(app.id) ?? [];
      const ids = instances.filter(() => random.chance(0.5)).map(({ id }) => id);
      return this.write(kind, app.id, { method: "DELETE", path: `${path}::instances`, body: ids });
    }
    const next = { ...pod, ...(kind === "scale" ? { instances: random.int(maxInstances + 1) } : this.#containers(random)) };
    this.write(kind, app.id, { method: "PUT", path, body: podBody(next), query: this.#force() }, (status) => {
      if (status !== undefined && status < 300) app.pod = next;
    });
  }

  /** Draws two or three containers, some of which usually finish or fail on their own. */
  #containers(random: Random): Pick<PodScript, "commands" | "isUnhealthy"> {
    const isUnhealthy = random.chance(0.2);
    const ending = (): string =>
      random.pick([`finish ${random.int(60_000)}`, `fail ${random.int(60_000)} 3`, `oom ${random.int(60_000)}`]);
    const command = (): string => (random.chance(0.6) ? "run" : random.pick([ending(), ending(), "stubborn", "broken"]));
    return { isUnhealthy, commands: Array.from({ length: 2 + random.int(2) }, command) };
  }

  #createPod(random: Random): void {
    const id = `/pod-${this.#created++}`;
    const pod = { id, instances: random.int(maxInstances + 1), ...this.#containers(random), upgrade: this.#rolloutSafeguards() };
    this.write("create", id, { method: "POST", path: "/v2/pods", body: podBody(pod) }, (status) => {
      if (status === undefined || status < 300)
        this.#remember({ id, distinctHosts: false, keepsData: false, definition: podBody(pod), pod });
    });
  }

  #actOnCovering(random: Random): void {
    const path = `/v2/apps${coveringId}`;
    const ending = [`finish ${random.int(60_000)}`, `fail ${random.int(60_000)} 3`, `drain ${random.int(60_000)}`];
    const change = {
      cmd: random.chance(0.6) ? "run" : random.pick(ending),
      constraints: random.chance(0.3) ? [["hostname", "UNLIKE", `.*${random.int(4)}`]] : [],
      upgradeStrategy: { minimumHealthCapacity: random.pick([0, 0.5, 1]) },
    };
    const query: MarathonRequest["query"] = random.chance(0.5) ? { force: ["true"] } : {};
    if (!this.#leader().marathon?.state.root.apps.has(coveringId)) {
      const body = {
        id: coveringId,
        cpus: 0.1,
        mem: 32,
        backoffSeconds: 1,
        maxLaunchDelaySeconds: 60,
        onEveryAgent: true,
        ...(this.#data && {
          labels: labelsWith({ composeService: "covering" }),
          container: { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 32 } }] },
        }),
        ...change,
      };
      return this.write("create", coveringId, { method: "POST", path: "/v2/apps", body });
    }
    const kind = random.pick(["update", "update", "update", "restart", "killTasks", "remove"] as const);
    if (kind === "update") return this.write(kind, coveringId, { method: "PUT", path, body: change, query });
    if (kind === "restart") return this.write(kind, coveringId, { method: "POST", path: `${path}/restart`, query });
    this.write(kind, coveringId, { method: "DELETE", path: kind === "remove" ? path : `${path}/tasks` });
  }

  #create(): void {
    if (this.#pods?.chance(0.5)) return this.#createPod(this.#pods);
    const keepsData = this.#data?.chance(0.6) ?? false;
    const app = { id: `/app-${this.#created++}`, distinctHosts: this.#random.chance(0.2), keepsData };
    const random = this.#random;
    const body = {
      id: app.id,
      instances: this.#instances(app),
      backoffSeconds: 1,
      maxLaunchDelaySeconds: 60,
      taskKillGracePeriodSeconds: random.chance(this.#bias.isStubborn ? 0.8 : 0.3) ? 120 : 1 + random.int(60),
      upgradeStrategy: {
        minimumHealthCapacity: random.pick([0, 0.5, 1]),
        maximumOverCapacity: random.pick([0, 0.5, 1]),
        ...this.#rolloutSafeguards(),
      },
      unreachableStrategy: this.#unreachableStrategy(),
      constraints: app.distinctHosts ? [["hostname", "UNIQUE"]] : [],
      ...(this.#releases?.chance(0.4) && { instanceNumbers: true }),
      ...(this.#beforeKill?.chance(0.6) && { beforeKill: drawBeforeKill(this.#beforeKill) }),
      ...(this.#secrets?.random.chance(0.6) && this.#secrets.named),
      ...this.#change(),
      ...(keepsData && {
        container: { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 32 } }] },
        upgradeStrategy: { minimumHealthCapacity: this.#data?.pick([0, 0.5, 1]), ...this.#rolloutSafeguards() },
        unreachableStrategy: "disabled",
      }),
    };
    this.write("create", app.id, { method: "POST", path: "/v2/apps", body }, (status) => {
      // Marathon may have stored the app even if Marathon crashed before it responded.
      if (status === undefined || status < 300) this.#remember({ ...app, definition: body });
    });
  }

  #rolloutSafeguards(): Record<string, unknown> {
    const draw = this.#releases;
    if (!draw) return {};
    const pause = draw.chance(0.5) ? { pauseSeconds: draw.int(90) } : {};
    return {
      ...(draw.chance(0.7) && { deadlineSeconds: 20 + draw.int(120) }),
      ...(draw.chance(0.4) && { canary: { instances: 1, ...pause } }),
    };
  }

  /** Promotes a deployment, which may or may not be paused. */
  #promote(): void {
    const leader = this.#leader();
    const [deployment] = leader.marathon?.state.deployments.values() ?? [];
    const [app] = deployment?.paused ?? [];
    const query: MarathonRequest["query"] = app !== undefined && this.#releases?.chance(0.5) ? { app: [app] } : {};
    if (deployment) leader.request({ method: "POST", path: `/v2/deployments/${deployment.plan.id}/promote`, query });
  }

  /**
   * Called when Marathon is about to change apps on a timer, as in a rollback. The time at which that is persisted is
   * unknown, so it is treated as a pending write.
   */
  overdue(): void {
    this.writes.asked("*");
  }

  rolledBack(state: MarathonState): void {
    this.writes.answered("*", contentsOf(state));
  }

  #unreachableStrategy(): unknown {
    const patient = { inactiveAfterSeconds: this.#random.int(20), expungeAfterSeconds: 400 };
    if (this.#bias.isPatient) return patient;
    return this.#random.pick([{ inactiveAfterSeconds: 0, expungeAfterSeconds: 0 }, patient, "disabled"]);
  }

  #remove(app: AppScript, path = `/v2/apps${app.id}`): void {
    const query = { deleteVolumes: [String(this.#removals++ % 2 === 0)] };
    this.write("remove", app.id, { method: "DELETE", path, query }, (status) => {
      if (status === 200 || status === 202 || status === 404) this.#apps.delete(app.id);
    });
  }

  #killTasks(app: AppScript): void {
    const isScaled = this.#random.chance(0.3);
    const isWiped = app.keepsData && !isScaled && (this.#data?.chance(0.3) ?? false);
    const query: MarathonRequest["query"] = isScaled ? { scale: ["true"] } : isWiped ? { wipe: ["true"] } : {};
    this.write("killTasks", app.id, { method: "DELETE", path: `/v2/apps${app.id}/tasks`, query });
  }

  /** Rolls a deployment back, or cancels it without a rollback. */
  #cancel(): void {
    const [id] = this.#leader().marathon?.state.deployments.keys() ?? [];
    const query: MarathonRequest["query"] = this.#random.chance(0.5) ? { force: ["true"] } : {};
    if (id !== undefined) this.write("cancel", "*", { method: "DELETE", path: `/v2/deployments/${id}`, query });
  }

  #read(app: AppScript): void {
    for (const path of [
      `/v2/apps${app.id}`,
      `/v2/apps${app.id}/explain`,
      "/v2/services",
      "/v2/queue",
      "/v2/deployments",
      "/v2/tasks",
      "/v2/groups",
    ])
      this.#get(path);
  }

  #get(path: string): void {
    this.#leader().request({ method: "GET", path });
  }

  #instances(app: Pick<AppScript, "distinctHosts">): number {
    return this.#random.int((app.distinctHosts ? maxDistinct : maxInstances) + 1);
  }

  #change(): Record<string, unknown> {
    const healthChecks = this.#healthChecks();
    const isUnhealthy = JSON.stringify(healthChecks).includes(sickCheck);
    const mem = 32 * (1 + (this.#data?.int(3) ?? 0));
    return { cpus: 0.1, mem, cmd: this.#command(isUnhealthy), healthChecks };
  }

  /** Draws a command. Unhealthy tasks are often also slow to terminate. */
  #command(isUnhealthy: boolean): string {
    const random = this.#random;
    if ((isUnhealthy && random.chance(0.5)) || (this.#bias.isStubborn && random.chance(0.6)))
      return random.pick(["stubborn", `drain ${random.int(120_000)}`]);
    if (random.chance(this.#bias.isBrief ? 0.1 : 0.4)) return "run";
    const maxMs = this.#bias.isBrief ? 10_000 : 60_000;
    const ending = [`finish ${random.int(maxMs)}`, `fail ${random.int(maxMs)} 3`, `oom ${random.int(maxMs)}`];
    const lasting = ["stubborn", `drain ${random.int(120_000)}`, `burst ${random.int(60_000)}`, "hang", "broken"];
    return random.pick(random.chance(0.6) ? ending : lasting);
  }

  #healthChecks(): unknown[] {
    const times = { gracePeriodSeconds: 20, intervalSeconds: 15, maxConsecutiveFailures: 3 };
    const soon = { gracePeriodSeconds: 5, intervalSeconds: 5, maxConsecutiveFailures: 2 };
    const sickly = { protocol: "COMMAND", command: { value: sickCheck }, ...soon };
    const kinds = [
      undefined,
      undefined,
      { protocol: "HTTP", path: "/" },
      { protocol: "TCP" },
      { protocol: "COMMAND", command: { value: "true" } },
      sickly,
      sickly,
    ];
    const kind = this.#bias.isStubborn && this.#random.chance(0.6) ? sickly : this.#random.pick(kinds);
    return kind ? [{ ...times, ...kind }] : [];
  }

  #force(): Record<string, string[]> {
    return this.#random.chance(0.5) ? { force: ["true"] } : {};
  }

  /**
   * Sends a request that changes Marathon's state, and records whether it was acknowledged.
   * @param key the app that the request may change, or "*" for any app
   */
  write(
    kind: keyof MarathonOperator["counts"],
    key: string,
    request: MarathonRequest,
    onResponse: (status: number | undefined) => void = () => {},
  ): void {
    const node = this.#leader();
    if (node.marathon) this.writes.asked(key);
    node.request(request, (status) => {
      const { marathon } = node;
      if (status === 503) return this.writes.rejected(key);
      if (status !== undefined && status < 300) this.counts[kind]++;
      if (status !== undefined && marathon) this.writes.answered(key, contentsOf(marathon.state));
      onResponse(status);
    });
  }
}

/** Returns the full app definitions, which are the part of Marathon's state that operators change. */
export function contentsOf({ root }: Pick<MarathonState, "root">): Contents {
  // Ignore a pod's own version and scaling fields. Marathon reads these values from the app that represents the pod.
  // Also ignore the instance count of an autoscaled app, which changes without a request.
  const text = (app: App): string =>
    JSON.stringify({
      ...app,
      instances: app.autoscale ? undefined : app.instances,
      pod: app.pod && { ...app.pod, version: undefined, scaling: undefined },
    });
  return new Map([...root.apps.values()].map((app) => [app.id, text(app)]));
}
