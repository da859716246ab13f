// Compares the reader of ignore files with the context that each real builder receives, for generated trees and rules.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Random } from "@mesolite/base";
import type { ServiceBuild } from "@mesolite/compose";
import { expect, onTestFinished, test } from "vitest";
import { currentDockerPrograms } from "../../../tests/docker/current-docker.ts";
import { dockerProgram } from "../../../tests/docker/image.ts";
import { startPrivateDockerd } from "../../../tests/docker/private-dockerd.ts";
import { addNetns } from "../../../tests/support/machines/netns.ts";
import { onMachineWith } from "../../../tests/support/needs.ts";
import { buildCommand, type Builder } from "../src/image/build-command.ts";
import { ignoreRulesOf } from "../src/image/source-hash.ts";
import { packDirectory } from "../src/run/pack-directory.ts";
import { serviceBuild } from "./service-build.ts";

onMachineWith("docker", "podman", "netns");

const seed = Number(process.env["MESOLITE_SEED"] ?? 1);
const ignoreFiles = [".dockerignore", ".containerignore", "Dockerfile.dockerignore", "Dockerfile.containerignore"];
const directories = ["a", "ab", "b c"];
const names = ["x.md", "xa", "#é(1)", "[b]"];
const plainSegments = [
  ...directories,
  ...directories,
  ...String.raw`x.md xa [b] * * ** ** a* *.md ?b [a-b] [^a]* \[b\]`.split(" "),
];
/** With these, only a build with buildx has a hash. */
const oddSegments = ["#é(1)", "**a", "a**", "**.md"];

function generatedBuild(random: Random, builder: Builder): ServiceBuild {
  const segments = builder === "buildx" ? [...plainSegments, ...oddSegments] : plainSegments;
  const pick = <T>(items: readonly T[]): T => items[random.uint32() % items.length]!;
  const some = (counts: readonly number[], make: () => string): string[] => Array.from({ length: pick(counts) }, make);
  const rule = (): string =>
    pick(["", "", "", "", "!", "!", "! ", "/", "!/", "./", "!a/../", " ", "# "]) +
    some([1, 1, 2, 2, 3], () => pick(segments)).join("/") +
    pick(["", "", "/", " "]);
  const text = (): string =>
    pick(["", "", "\uFEFF"]) +
    [pick(["*", "a", "**/*.md", "**/ab", "#é(1)"]), ...some([2, 4, 7], rule)].join(pick(["\n", "\r\n"]));
  const files = some([50], () => [...some([0, 1, 1, 2, 2, 3], () => pick(directories)), pick(names)].join("/"));
  const rules = ignoreFiles.filter((_, i) => random.unit() < (i === 0 ? 0.9 : 0.3)).map((name) => [name, text()]);
  return serviceBuild({
    ...Object.fromEntries([...files.map((path) => [path, ""]), ...rules]),
    Dockerfile: "FROM scratch\nCOPY . /",
  });
}

function scratch(): string {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-context-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Builders differ in whether they copy the ignore files and the Dockerfile, which the hash has anyway. */
function filesOf(root: string, paths: Iterable<string> = readdirSync(root, { recursive: true, encoding: "utf8" })): string[] {
  return [...paths].filter((path) => statSync(join(root, path)).isFile() && names.some((name) => path.endsWith(name))).sort();
}

function rulesText({ context }: ServiceBuild): string {
  const files = readdirSync(context).filter((name) => ignoreFiles.includes(name));
  return JSON.stringify(files.map((name) => [name, readFileSync(join(context, name), "utf8")]));
}

type Run = (args: readonly string[], env?: Readonly<Record<string, string>>) => string;

function runner([program = "", ...prefix]: readonly string[], own: Readonly<Record<string, string>>): Run {
  return (args, env) =>
    execFileSync(program, [...prefix, ...args], { env: { ...process.env, ...own, ...env }, encoding: "utf8", stdio: "pipe" });
}

async function startDocker(isCurrent: boolean): Promise<Run> {
  const netns = addNetns();
  onTestFinished(() => netns.remove());
  const engine = await startPrivateDockerd({ netns: netns.name, isCurrent });
  onTestFinished(() => engine.stop());
  const DOCKER_CONFIG = scratch();
  if (isCurrent)
    writeFileSync(join(DOCKER_CONFIG, "config.json"), JSON.stringify({ cliPluginsExtraDirs: [currentDockerPrograms()] }));
  const program = isCurrent ? join(currentDockerPrograms(), "docker") : dockerProgram;
  return runner([program], { DOCKER_CONFIG, DOCKER_HOST: `unix://${engine.socket}` });
}

/** Podman keeps state in /run and /var/lib, whatever its options say. */
function podman(): Run {
  const script =
    'mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /var/lib && exec podman --storage-driver=vfs --cgroup-manager=cgroupfs "$@"';
  return runner(["unshare", "--mount", "--net", "sh", "-c", script, "sh"], {});
}

/** Returns a directory with the files of the built image. */
function built(run: Run, builder: Builder, build: ServiceBuild): string {
  const output = scratch();
  const localOptions = builder === "legacy" ? [] : [`--output=type=local,dest=${output}`];
  const command = buildCommand(builder, { ...build, localOptions }, builder === "legacy" ? ["context"] : [], undefined);
  if (!command.ok) throw new Error(command.error);
  run(
    command.value.args.filter((arg) => arg !== "--load"),
    command.value.env,
  );
  if (builder === "legacy") run(["cp", `${run(["create", "context", "none"]).trim()}:/`, output]);
  return output;
}

/** @param isExact false for a builder that misses some exceptions, which only causes an unnecessary build */
function compare(run: Run, builder: Builder, count: number, isExact: boolean): void {
  const random = new Random(seed);
  for (let i = 0; i < count; i++) {
    const build = generatedBuild(random, builder);
    const hashed = filesOf(build.context, ignoreRulesOf(builder, build.context, build).includedPaths(build.context));
    const received = filesOf(built(run, builder, build));
    expect
      .soft(isExact ? hashed : hashed.filter((path) => received.includes(path)), `${builder}: ${rulesText(build)}`)
      .toEqual(received);
  }
}

test("the hash covers every file that Debian's Docker and Podman receive", async () => {
  const docker = await startDocker(false);
  for (const builder of ["buildkit", "legacy"] as const) compare(docker, builder, 5, false);
  compare(podman(), "podman", 5, false);
});

test(
  "a hash and an upload have exactly the files that a current Docker receives",
  { tags: ["slow"], timeout: 600_000 },
  async () => {
    const docker = await startDocker(true);
    compare(docker, "buildx", 10, true);
    // One build with many additional contexts is much faster than many builds.
    const random = new Random(seed + 1);
    const parts = Array.from({ length: 100 }, () => generatedBuild(random, "buildx"));
    const contexts = Object.fromEntries(parts.map(({ context }, i) => [`part${i}`, context]));
    const Dockerfile = ["FROM scratch", ...Object.keys(contexts).map((name) => `COPY --from=${name} . /${name}/`)].join("\n");
    const output = built(docker, "buildx", serviceBuild({ Dockerfile }, { contexts }));
    for (const [i, part] of parts.entries()) {
      mkdirSync(join(output, `part${i}`), { recursive: true });
      const received = filesOf(join(output, `part${i}`));
      const hashed = filesOf(part.context, ignoreRulesOf("buildx", part.context, false).includedPaths(part.context));
      expect.soft(hashed, rulesText(part)).toEqual(received);
      if (received.length === 0) continue;
      const upload = scratch();
      await packDirectory(part.context, join(upload, "tar"));
      execFileSync("tar", ["-xf", "tar"], { cwd: upload });
      expect.soft(filesOf(upload), rulesText(part)).toEqual(received);
    }
  },
);
