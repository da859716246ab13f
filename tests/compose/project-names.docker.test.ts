// Generates the places that can name a project, and compares the result with `docker compose config`, which needs no engine.
import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { readFile } from "../../packages/cli/src/compose/variable-sources.ts";
import { convertCompose } from "../../packages/compose/src/index.ts";
import { condaPrograms } from "../support/conda.ts";
import { onMachineWith } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import "../support/seed.ts";

onMachineWith("micromamba");

const sometimes = (values: fc.Arbitrary<string>) => fc.oneof(fc.constant(undefined), fc.constant(undefined), values);
const valid = fc.stringMatching(/^[a-c1][a-c1_-]{0,4}$/);
const free = fc.stringMatching(/^[_-]?[abC1][abC1_. é-]{0,4}$/);
const inFile = fc.oneof(free, fc.constantFrom("", "x-${STAGE}", "${UNSET:-Fallback}", "${UNSET}"));
const variable = sometimes(fc.oneof({ arbitrary: valid, weight: 4 }, fc.constant("")));
const sources = fc.record({
  directory: free,
  option: sometimes(sometimes(valid) as fc.Arbitrary<string>),
  shell: variable,
  dotEnv: variable,
  envFile: variable,
  base: sometimes(inFile),
  override: sometimes(inFile),
});
type Sources = typeof sources extends fc.Arbitrary<infer Value> ? Value : never;

test("a project has the name that Compose gives it", async () => {
  const program = join(condaPrograms("docker-compose", "5.5.1"), "docker-compose");
  const scratch = scratchDir("names");
  onTestFinished(() => scratch.remove());
  const property = fc.property(sources, ({ directory, option, shell, dotEnv, envFile, base, override }) => {
    const cwd = join(scratch.path, "projects", directory);
    rmSync(dirname(cwd), { recursive: true, force: true });
    mkdirSync(cwd, { recursive: true });
    const web = { image: "web", environment: { NAME: "${COMPOSE_PROJECT_NAME}" } };
    const files = [
      { file: join(cwd, "compose.yaml"), text: JSON.stringify({ name: base, services: { web } }) },
      { file: join(cwd, "live.yaml"), text: JSON.stringify({ name: override, services: {} }) },
    ] as const;
    for (const { file, text } of files) writeFileSync(file, text);
    for (const [file, name] of Object.entries({ ".env": dotEnv, "live.env": envFile }))
      writeFileSync(join(cwd, file), `STAGE=Test\n${name === undefined ? "" : `COMPOSE_PROJECT_NAME=${name}`}`);
    const envFiles = envFile === undefined ? [] : [join(cwd, "live.env")];
    const environment = { HOME: scratch.path, COMPOSE_PROJECT_NAME: shell };

    const options = [
      ...files.map(({ file }) => `--file=${file}`),
      ...envFiles.map((file) => `--env-file=${file}`),
      ...(option === undefined ? [] : [`--project-name=${option}`]),
    ];
    const compose = spawnSync(program, [...options, "config", "--format=json"], { cwd, env: environment, encoding: "utf8" });
    const { project } = convertCompose({ files, workingDirectory: cwd, projectName: option, environment, envFiles, readFile });
    expect(project !== undefined, compose.stderr).toBe(compose.status === 0);
    if (!project) return;
    const { name, services } = JSON.parse(compose.stdout) as { name: string; services: { web: typeof web } };
    expect(project.group.apps[0]?.["env"]).toEqual(services.web.environment);
    // An ID allows other characters than a name.
    expect(project.group.id.replace(/[^a-z\d]/g, "")).toBe(name.replace(/[^a-z\d]/g, ""));
  });
  const empty = { directory: "shop", base: "${UNSET}" } as Sources;
  await fc.assert(property, { examples: [[empty]], numRuns: 60, endOnFailure: true });
});
