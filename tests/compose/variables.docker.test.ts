// Reads generated env files and interpolations, and compares the values and the rejections with those of `docker compose config`.
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { converted } from "../../packages/compose/test/compose.ts";
import { condaPrograms } from "../support/conda.ts";
import { onMachineWith } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import "../support/seed.ts";

onMachineWith("micromamba");

const environment = { A: "a", EMPTY: "", QUOTED: '"$A"' };

/** The keys of one service, and the files that they name. */
interface Input {
  readonly service: object;
  readonly files?: Readonly<Record<string, string>>;
}

function textOf(pieces: readonly string[], maxLength: number): fc.Arbitrary<string> {
  return fc.array(fc.constantFrom(...pieces), { maxLength }).map((parts) => parts.join(""));
}

const references = ["$A", "${A}", "$V", "$$", "$", "${A:-", "${EMPTY:-", "${NONE-", "${V:+", "}", "}", "{", "$QUOTED"];
const template = textOf(
  [...references, "${EMPTY+", "${EMPTY?", "${NONE:?", "${", "}", "}", "x", "1", "-", ":", " ", "\n", "ſ"],
  8,
);
const escapes = [
  "\\",
  "\\n",
  "\\t",
  "\\a",
  "\\b",
  "\\c",
  "\\f",
  "\\v",
  "\\0",
  "\\0101",
  "\\0351",
  "\\0777",
  "\\$",
  "\\\\",
  '\\"',
  "\\'",
];
const value = textOf([...references, ...escapes, "x", "7", "é", " ", "\t", "\u00A0", "#", " #", "=", ":", '"', "'", "\n"], 4);
const line = fc
  .tuple(
    fc.constantFrom("", "", "", " ", "\t", "export ", "# ", "\n", "\u0085"),
    fc.constantFrom("V", "V", "W", "A", "EMPTY", "1st", "a.b-c[0]", "größe", "Smtp:Host", "export", "a/b"),
    fc.constantFrom("=", "=", "=", "=", "=", "= ", " = ", ":", ": ", "\n#"),
    fc.constantFrom("", "", '"', "'"),
    value,
    fc.constantFrom("", "", "", "", " ", " # note", "\t# note", "# note", " W=2"),
  )
  .map(([start, name, separator, quote, text, end]) => `${start}${name}${separator}${quote}${text}${quote}${end}\n`);
const envFile = fc
  .tuple(fc.constantFrom("", "", "\uFEFF"), fc.array(line, { minLength: 1, maxLength: 2 }))
  .map(([start, lines]) => start + lines.join(""));

function composeFileOf(inputs: readonly Input[]): string {
  return JSON.stringify({ services: Object.fromEntries(inputs.map(({ service }, i) => [`s${i}`, { image: "x", ...service }])) });
}

/** Returns undefined if the input is rejected. */
function readByMesolite(input: Input): unknown {
  const { project } = converted(composeFileOf([input]), { files: input.files ?? {}, environment });
  return project && ((project.group.apps as { env?: object }[])[0]?.env ?? {});
}

/** Returns the environment of each service, or the error message. */
function readByCompose(inputs: readonly Input[]): readonly Record<string, string>[] | string {
  const { path: cwd, remove } = scratchDir("variables");
  onTestFinished(remove);
  for (const { files = {} } of inputs) for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  writeFileSync(join(cwd, "compose.yaml"), composeFileOf(inputs));
  const program = join(condaPrograms("docker-compose", "5.5.1"), "docker-compose");
  const { status, stdout, stderr } = spawnSync(program, ["config", "--format=json"], { cwd, env: environment, encoding: "utf8" });
  if (status !== 0) return stderr.replace(/^.*level=warning.*\n/gm, "");
  // The output is a Compose file again, so its dollar signs are doubled.
  const { services } = JSON.parse(stdout.replaceAll("$$", "$")) as { services: Record<string, { environment?: object }> };
  return inputs.map((_, i) =>
    Object.fromEntries(Object.entries(services[`s${i}`]?.environment ?? {}).filter(([, text]) => text !== null)),
  );
}

/** Compares the inputs that Mesolite accepts in one call. @returns the others */
function expectSameValues(inputs: readonly Input[]): readonly Input[] {
  const read = inputs.map((input) => ({ input, env: readByMesolite(input) }));
  const accepted = read.filter(({ env }) => env !== undefined);
  expect(accepted.length).toBeGreaterThan(inputs.length / 4);
  const expected = readByCompose(accepted.map(({ input }) => input));
  if (typeof expected === "string") expect.fail(`Compose rejects what Mesolite accepts: ${expected}`);
  for (const [i, { input, env }] of accepted.entries()) expect.soft(env, JSON.stringify(input)).toEqual(expected[i]);
  return read.flatMap(({ input, env }) => (env === undefined ? input : []));
}

test("interpolation", async () => {
  const rejected = expectSameValues((await fc.sample(template, 600)).map((V) => ({ service: { environment: { V } } })));
  const errors = readByCompose(rejected) as string;
  expect(rejected.filter((_, i) => !errors.includes(`services.s${i}.`))).toEqual([]);
});

test.each([undefined, "raw"])("env files with the format %s", async (format) => {
  const inputs = (await fc.sample(fc.array(envFile, { minLength: 1, maxLength: 2 }), 600)).map((texts, i) => {
    const files = Object.fromEntries(texts.map((text, n) => [`${i}-${n}.env`, text]));
    return { service: { env_file: Object.keys(files).map((path) => ({ path, format })) }, files };
  });
  // Compose stops at the first invalid file, so each needs a call. It reads a line without a name, which the engine then rejects.
  for (const input of expectSameValues(inputs).slice(0, 15)) {
    const read = readByCompose([input]);
    expect.soft(typeof read === "string" || "" in read[0]!, JSON.stringify(input)).toBe(true);
  }
});
