// Production, staging and a preview of one repository, and what each of them must run. An action on one project changes nothing in
// another, and nothing in a checkout reaches a project unless a release named it.
import { eventually } from "../support/eventually.ts";
import { boxImage, ciUser, type Cluster, curlCommand, type Deployer, previewUser, team, waitMs } from "./cluster.ts";
import { type Container, containersOf, pairsOf, runIn } from "./containers.ts";
import type { Outcome, Problem } from "./model.ts";
import type { Random } from "./random.ts";
import { plainApply } from "./releases.ts";
import { expectNone, Transcript } from "./transcript.ts";

export type Stage = "production" | "staging" | "preview";
export type User = Deployer | typeof ciUser | typeof previewUser;

const variables = ["STAGE", "KEY", "REGION", "MAIL", "LANG"] as const;
/** The state of the container: its variables, the uploaded files, the secret, and the rows in its volume. Absent means empty. */
export type Settings = Partial<Record<(typeof variables)[number] | "site" | "secret" | "rows", string>>;

export interface Environment {
  readonly stage: Stage;
  readonly name: string;
  readonly group: string;
  /** The options that name its Compose files. */
  readonly files: string;
  /** Undefined while the project must not exist. */
  expected: Settings | undefined;
  seen?: { readonly container: Container | undefined; readonly definition: string };
}

export class Environments extends Transcript {
  readonly all: Readonly<Record<Stage, Environment>>;
  user: User = "ann";
  #writes = 0;

  constructor(cluster: Cluster, directory: string, log: (text: string) => void) {
    super(cluster, directory, log);
    const environment = (stage: Stage, name: string): Environment => ({
      stage,
      name,
      group: `/${team}/${name}`,
      files: `-f compose.yaml -f compose.${stage}.yaml`,
      expected: undefined,
    });
    this.all = {
      production: environment("production", directory),
      staging: environment("staging", `${directory}-staging`),
      preview: environment("preview", `pr-${directory}`),
    };
  }

  get group(): string {
    return this.all.production.group;
  }

  get origin(): string {
    return `file://${this.cluster.laptop.home}/${this.directory}.git`;
  }

  /** Returns the committed files. Some repositories fix the project's ID or the volume's name, which every copy then shares. */
  drawFiles(random: Random): Readonly<Record<string, object>> {
    const web = (service: object): object => ({ services: { web: service } });
    const staged = (stage: Stage): object =>
      web({ environment: { STAGE: stage }, "x-mesolite": { expose: { host: `${this.all[stage].name}.test` } } });
    const [hasId, hasVolumeName] = [random.coin(), random.coin()];
    return {
      "compose.yaml": {
        ...(hasId && { "x-mesolite": { id: this.group } }),
        ...web({ image: boxImage, env_file: ".env", expose: [80], volumes: ["data:/data", "./site:/site:ro"], secrets: ["key"] }),
        volumes: { data: hasVolumeName ? { name: `${this.directory}_data` } : {} },
        secrets: { key: { file: "master.key" } },
      },
      "compose.override.yaml": web({ environment: { STAGE: "development" } }),
      "compose.production.yaml": staged("production"),
      "compose.staging.yaml": staged("staging"),
      "compose.preview.yaml": staged("preview"),
    };
  }

  /** Updates the user's checkout. CI makes a new shallow clone, as a hosted runner does. */
  async checkOut(user: User, branch = "main", commit = branch): Promise<void> {
    this.user = user;
    const clone = `git init -q; git remote add origin ${this.origin}`;
    await this.prepare(
      user === ciUser || user === previewUser
        ? `find . -mindepth 1 -delete; ${clone}; git fetch -q --depth 1 origin ${commit}; git checkout -qB ${branch} FETCH_HEAD`
        : `[ -d .git ] || { ${clone}; }; git fetch -q; git checkout -qB ${branch} origin/${branch}`,
    );
  }

  /** Applies the current checkout, and checks all projects. No release passes an option that gives consent. */
  async release(
    target: Environment,
    { command = `${plainApply} -p ${target.name} ${target.files}`, allowed, changes, keyFile }: Release = {},
  ): Promise<void> {
    const key = keyFile ?? changes?.secret ?? target.expected?.secret;
    const site = (await this.prepare(`echo ${key} > master.key; echo $(cat site/*)`)).trim();
    if ((await this.run(command, allowed)).outcome !== "succeeded") return this.expectChanged();
    target.expected = { ...target.expected, site, ...changes };
    await this.expectChanged(target);
  }

  /** Checks that the target runs what is expected, and that the other projects also have the same containers and definitions. */
  async expectChanged(target?: Environment): Promise<void> {
    const { laptop, servers } = this.cluster;
    const { apps } = await laptop.json<{ apps: { id: string; version: string }[] }>(curlCommand(this.cluster, "/v2/apps"));
    // A release that went to the wrong project is reported before its absence from the right one.
    for (const environment of Object.values(this.all).sort((a, b) => Number(a === target) - Number(b === target))) {
      const { group, expected, seen } = environment;
      const definition = apps.flatMap(({ id, version }) => (id.startsWith(`${group}/`) ? `${id} ${version}` : [])).join();
      const settled = async (): Promise<Container[] | false> => {
        const found = await containersOf(servers, group);
        return (environment !== target || found.length === (expected ? 1 : 0)) && found;
      };
      const [container] = await eventually(`${group} has ${expected ? "one" : "no"} container`, settled, waitMs);
      const problems = container ? differencesOf(environment, await readSettings(container)) : [];
      if (environment !== target && (definition !== (seen?.definition ?? "") || container?.task !== seen?.container?.task))
        problems.push({ rule: "unchanged", text: `${environment.stage} has another definition or container` });
      expectNone(problems);
      environment.seen = { container, definition };
    }
  }

  async write(): Promise<void> {
    for (const { group, expected, seen } of Object.values(this.all)) {
      if (!expected || !seen?.container) continue;
      const row = `row${++this.#writes}`;
      this.record(`mesolite exec ${group}/web -- sh -c 'echo ${row} >> /data/rows'`);
      await runIn(seen.container, `echo ${row} >> /data/rows`);
      expected.rows = `${expected.rows ?? ""} ${row}`.trim();
    }
  }

  async discard(): Promise<void> {
    const { laptop } = this.cluster;
    await laptop.attempt(`MESOLITE_CONTEXT=ann mesolite project unprotect ${this.group}`);
    for (const { group } of Object.values(this.all)) await laptop.attempt(`mesolite remove -r ${group} --force --yes --volumes`);
  }
}

export interface Release {
  readonly command?: string;
  readonly allowed?: readonly Outcome[];
  /** The changes after a success, besides the uploaded files. */
  readonly changes?: Settings;
  /** The content of the secret's file, which Git ignores. Default: the project's own value. */
  readonly keyFile?: string;
}

async function readSettings(container: Container): Promise<Record<string, string>> {
  const files = { site: "/site/*", secret: "/run/secrets/key", rows: "/data/rows" };
  const lines = [
    ...variables.map((name) => `echo ${name}=$${name}`),
    ...Object.entries(files).map(([name, path]) => `echo ${name}=$(cat ${path} 2> /dev/null)`),
  ];
  return pairsOf(await runIn(container, lines.join("; ")));
}

function differencesOf({ stage, expected = {} }: Environment, found: Readonly<Record<string, string>>): Problem[] {
  return Object.entries(found).flatMap(([name, value]): Problem | [] => {
    const wanted = expected[name as keyof Settings] ?? "";
    if (value === wanted) return [];
    return { rule: name === "rows" ? "data" : "settings", text: `${stage} has ${name} "${value}" instead of "${wanted}"` };
  });
}
