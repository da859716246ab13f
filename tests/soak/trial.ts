// The life of one project: runs the deployers' commands, records them, and compares the containers with the model.
import { eventually } from "../support/eventually.ts";
import { editCommands, type Files, filesOf, movingTag } from "./checkout.ts";
import { boxImage, type Cluster, curlCommand, type Deployer, team, waitMs } from "./cluster.ts";
import { type Container, containersOf, mountsOf, readReplica, runIn, writeScript } from "./containers.ts";
import {
  type Ledger,
  type Problem,
  problemsOf,
  type Project,
  recordWrite,
  type Replica,
  type Service,
  stoppedReplicas,
  withPhotos,
} from "./model.ts";
import { expectNone, Finding, Transcript } from "./transcript.ts";

export class Trial extends Transcript {
  /** The project that must be running. */
  project: Project;
  ledger: Ledger = {};
  /** The containers at the last check. */
  replicas: readonly (Container & Replica)[] = [];
  /** The successful releases, by their number. */
  readonly releases = new Map<number, Project>();
  /** The last value of each secret, which a rollback keeps. */
  readonly secrets = new Map<string, Project["secret"]>();
  /** The version that the moving tag has in the registry. */
  newestImage = "";
  deployer: Deployer = "ann";
  readonly #checkouts: Record<Deployer, Files> = { ann: {}, bob: {} };
  #writes = 0;

  constructor(cluster: Cluster, project: Project, log: (text: string) => void) {
    super(cluster, project.name, log);
    this.project = project;
  }

  get user(): string {
    return this.deployer;
  }

  get group(): string {
    return `/${team}/${this.project.name}`;
  }

  appOf({ name }: Service): string {
    return `${this.group}/${name}`;
  }

  /** Updates the current deployer's checkout. */
  async checkOut(project: Project, change = (files: Files): Files => files): Promise<void> {
    const files = change(filesOf(project, this.directory));
    const commands = editCommands(this.#checkouts[this.deployer], files);
    if (Object.keys(this.#checkouts[this.deployer]).length === 0)
      commands.unshift(`git init -q; git remote add origin ~/${this.directory}.git`);
    this.#checkouts[this.deployer] = files;
    if (commands.length > 0) await this.prepare(commands.join("\n"));
  }

  async publishImage(version: string): Promise<void> {
    const tag = movingTag(this.directory);
    const volume = this.project.services.flatMap(({ mounts }) => mounts).find(({ id }) => id === "image");
    const changes = `-c 'ENV VERSION=${version}'${volume ? " -c 'VOLUME /mnt/image'" : ""}`;
    const command = `docker commit ${changes} $(docker create ${boxImage}) ${tag}; docker push ${tag}; docker rmi ${tag}`;
    await this.prepare(command);
    this.newestImage = version;
  }

  /** Checks that one of the projects runs now, with all its data, and makes it the expected one. */
  async expectRunning(first = this.project, ...alternatives: readonly Project[]): Promise<void> {
    const problems: Problem[] = [];
    for (const project of [first, ...alternatives]) {
      this.project = project;
      const read = async (): Promise<(Container & Replica)[]> =>
        Promise.all((await this.#containers()).map((container) => readReplica(container, project)));
      this.replicas = await eventually("the containers can be read", read, waitMs);
      const ledger = withPhotos(this.ledger, project);
      const found = problemsOf(project, ledger, this.replicas);
      problems.push(...found);
      if (found.length > 0) continue;
      this.ledger = ledger;
      this.secrets.set(project.secret.name, project.secret);
      return;
    }
    throw new Finding(problems);
  }

  async expectUnchanged(): Promise<void> {
    const before = this.replicas;
    await this.settle();
    await this.expectRunning();
    expectNone(stoppedReplicas(before, this.replicas));
  }

  /** Waits until no deployment is in progress, and Marathon has the wanted number of tasks, which are the running containers. */
  async settle(): Promise<void> {
    type App = { id: string; instances: number; lifecycle?: string; tasks?: { id: string; state: string }[] };
    const get = <T>(path: string): Promise<T> => this.cluster.laptop.json<T>(curlCommand(this.cluster, path));
    const isSettled = async (): Promise<boolean> => {
      if ((await get<unknown[]>("/v2/deployments")).length > 0) return false;
      const { apps } = await get<{ apps: App[] }>("/v2/apps?embed=apps.tasks");
      const running = (await this.#containers()).map(({ task }) => task);
      const services = apps.filter(({ id, lifecycle }) => id.startsWith(`${this.group}/`) && lifecycle !== "once");
      const known = services
        .flatMap(({ tasks = [] }) => tasks)
        .filter(({ id, state }) => state === "TASK_RUNNING" && running.includes(id));
      return known.length === running.length && known.length === services.reduce((sum, { instances }) => sum + instances, 0);
    };
    await eventually("the project's deployments finish, and its services run", isSettled, waitMs);
  }

  /** Has each replica of the last check write to each of its mounts. */
  async write(): Promise<void> {
    for (const replica of this.replicas) {
      const mounts = mountsOf(this.project, replica);
      if (mounts.length === 0) continue;
      const write = `${this.directory}-${++this.#writes}`;
      const script = writeScript(mounts, write);
      this.record(`mesolite exec ${this.group}/${replica.service} -- sh -c '${script}'`);
      await runIn(replica, script);
      for (const mount of mounts) recordWrite(this.ledger, mount, replica, write);
    }
  }

  async discard(): Promise<void> {
    const { laptop } = this.cluster;
    for (const name of new Set([this.directory, this.project.name]))
      await laptop.attempt(`mesolite remove -r /${team}/${name} --force --yes --volumes`);
  }

  #containers(): Promise<Container[]> {
    return containersOf(this.cluster.servers, this.group);
  }
}
