// The actions on a second project or app of the same team. It keeps its own data, and the tested project stays as it is.
import { eventually } from "../support/eventually.ts";
import { boxImage, curlCommand, hostPath, missingPath, waitMs } from "./cluster.ts";
import { containersOf, killContainer, runIn } from "./containers.ts";
import { serviceOf } from "./edits.ts";
import { restartMachine } from "./faults.ts";
import type { Random } from "./random.ts";
import { apply } from "./releases.ts";
import { Finding } from "./transcript.ts";
import type { Trial } from "./trial.ts";

/** Gives an action a group, and removes that afterwards. The service under test is always `main`. */
class SideProject implements AsyncDisposable {
  readonly group: string;
  readonly main: string;
  readonly #trial: Trial;

  constructor(trial: Trial, random: Random) {
    this.#trial = trial;
    this.group = random.word(`${trial.group}-side`);
    this.main = `${this.group}/main`;
  }

  /** Returns the command that applies a Compose file. */
  applying(main: object, services = {}, volumes = {}): string {
    const file = { name: this.group.split("/")[2], services: { main: { image: boxImage, ...main }, ...services }, volumes };
    return `mkdir -p ..${this.group}; cd ..${this.group}; echo '${JSON.stringify(file)}' > compose.yaml; ${apply}`;
  }

  createApp(...volumes: object[]): Promise<unknown> {
    const app = { id: this.main, cpus: 0.1, mem: 32, container: { type: "DOCKER", docker: { image: boxImage }, volumes } };
    return this.#trial.run(`${curlCommand(this.#trial.cluster, "/v2/apps")} --json '${JSON.stringify(app)}'`);
  }

  async containers() {
    return (await containersOf(this.#trial.cluster.servers, this.group)).filter(({ service }) => service === "main");
  }

  /** Waits for the only container, and for one other than `except`. */
  running(except?: { container: string }) {
    const find = async () => {
      const [one, ...others] = await this.containers();
      return others.length === 0 && one?.container !== except?.container && one;
    };
    return eventually(`${this.main} runs`, find, waitMs);
  }

  async write(path: string, text: string): Promise<void> {
    this.#trial.record(`mesolite exec ${this.main} -- sh -c 'echo ${text} > ${path}'`);
    await runIn(await this.running(), `echo ${text} > ${path}; sync ${path} ${path.replace(/[^/]*$/, "")}`);
  }

  async expectContent(path: string, wanted: string): Promise<void> {
    const found = (await runIn(await this.running(), `cat ${path} || true`)).join();
    if (found !== wanted) throw new Finding([{ rule: "data", text: `${this.main} has "${found}" in ${path}, not "${wanted}"` }]);
  }

  /** Waits until `explain` prints a text. */
  explains(pattern: RegExp, before = async (): Promise<unknown> => undefined) {
    const find = async () => {
      await before();
      return pattern.exec((await this.#trial.cluster.laptop.attempt(`mesolite explain ${this.main}`)).output) ?? undefined;
    };
    return eventually(`explain prints ${pattern}`, find, 2 * waitMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#trial.cluster.laptop.attempt(`mesolite remove -r ${this.group} --force --yes --volumes`);
  }
}

export async function removeAppAndReturn(trial: Trial, random: Random): Promise<void> {
  await using side = new SideProject(trial, random);
  const volumes = [
    { containerPath: "data", mode: "RW", persistent: { size: 10 } },
    { containerPath: "/data", hostPath: "data", mode: "RW" },
  ];
  await side.createApp(...volumes);
  await side.write("/data/rows", "entry");
  const first = await side.running();
  await trial.settle();
  await trial.run(
    random.coin() ? `mesolite remove ${side.main}` : `${curlCommand(trial.cluster, `/v2/apps${side.main}`)} -X DELETE`,
  );
  await eventually("the app can be created again", () => side.createApp(...volumes), waitMs);
  await side.running(first);
  await side.expectContent("/data/rows", "entry");
  await trial.expectUnchanged();
}

export async function restartWithHostPath(trial: Trial, random: Random): Promise<void> {
  await using side = new SideProject(trial, random);
  const path = random.word("/data/rows");
  await side.createApp({ containerPath: "/data", hostPath, mode: "RW" });
  await side.write(path, "entry");
  await trial.settle();
  await trial.run(`mesolite restart ${side.main}`);
  await side.expectContent(path, "entry");
  await trial.expectUnchanged();
}

export async function waitForMissingDisk(trial: Trial, random: Random): Promise<void> {
  await using side = new SideProject(trial, random);
  const onServers = (command: string) => Promise.all(trial.cluster.servers.map((machine) => machine.run(command)));
  await onServers(`rm -rf ${missingPath}`);
  const volumes = [{ type: "bind", source: missingPath, target: "/data", bind: { create_host_path: false } }];
  await trial.run(`${side.applying({ volumes })} --no-wait`);
  await side.explains(new RegExp(`${missingPath} does not exist`));
  trial.record(`# On the machines, create ${missingPath}/mounted.`);
  await onServers(`mkdir ${missingPath} && echo yes > ${missingPath}/mounted`);
  await side.expectContent("/data/mounted", "yes");
  await trial.expectUnchanged();
}

export async function writeOutsideVolumes(trial: Trial, random: Random): Promise<void> {
  await using side = new SideProject(trial, random);
  await trial.run(side.applying({}));
  const first = await side.running();
  trial.record("# In the container, add files to /uploads until explain reports them.");
  await side.explains(/data accumulates in \/uploads/, () =>
    runIn(first, "mkdir -p /uploads; for n in 1 2 3 4 5; do echo photo > /uploads/$$-$n; done"),
  );
  await side.write("/uploads/invoice", "paid");
  const way = random.pick(["crash", "reboot", "restart"] as const);
  if (way === "restart") await trial.run(`mesolite restart ${side.main}`);
  else if (way === "reboot") await restartMachine(trial, first.machine);
  else {
    trial.record("# Run docker kill for that container.");
    await killContainer(first);
  }
  await side.running(first);
  await side.expectContent("/uploads/invoice", "paid");
  await trial.run(side.applying({ environment: { RELEASE: "2" } }));
  const [, copy] = await side.explains(/"(mesolite cp .*)"/);
  await trial.run(`cd $(mktemp -d); ${copy} && grep -x paid files-*/invoice`);
  await trial.run(`mesolite rollback ${side.group}`);
  await side.expectContent("/uploads/invoice", "paid");
  await trial.expectRunning();
}

/** Staging reads a volume of the tested project. */
export async function restoreStaging(trial: Trial, random: Random): Promise<void> {
  const shared = serviceOf(trial.project, "db").mounts.find(({ kind }) => kind === "named" || kind === "byHostName");
  if (!shared) return;
  await using side = new SideProject(trial, random);
  const volumes = { data: {}, production: { name: `${trial.group}/${shared.source}` } };
  await trial.run(`${side.applying({ volumes: ["data:/data", "production:/production:ro"] }, {}, volumes)} --accept-data-loss`);
  await side.write("/data/rows", "saved");
  await trial.run(`mesolite volumes backup ${side.main}`);
  await side.write("/data/rows", "later");
  await trial.write();
  const { output } = await trial.run(`mesolite volumes restore ${side.main} --yes`);
  if (!output.includes(`Replaces the data of: ${side.group}/data\n`))
    throw new Finding([{ rule: "outcome", text: "the plan does not list exactly the volume that is replaced" }]);
  await side.expectContent("/data/rows", "saved");
  await trial.expectUnchanged();
}

/** The migration succeeds only while the database answers it. */
export async function restoreWhileStopped(trial: Trial, random: Random): Promise<void> {
  await using side = new SideProject(trial, random);
  const service = (script: string) => ({ image: boxImage, init: true, volumes: ["data:/data"], command: ["sh", "-c", script] });
  const db = service("while sleep 1; do echo yes > /data/answer; done");
  const migrate = { ...service('echo > /data/answer; sleep 5; [ -n "$$(cat /data/answer)" ]'), depends_on: ["db"] };
  const main = { volumes: ["data:/data"], depends_on: { migrate: { condition: "service_completed_successfully" } } };
  await trial.run(side.applying(main, { db, migrate }, { data: {} }));
  await side.write("/data/rows", "saved");
  await trial.run(`mesolite volumes backup ${side.group}/data`);
  await side.write("/data/rows", "later");
  await trial.run(
    `mesolite stop ${side.group} && mesolite volumes restore ${side.group}/data --yes && mesolite start ${side.group}`,
  );
  await side.expectContent("/data/rows", "saved");
  await trial.expectUnchanged();
}
