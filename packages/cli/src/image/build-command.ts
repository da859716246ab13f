/** The command line of a build, for each kind of builder. */
import { err, ok, type Result } from "@mesolite/base";
import type { ServiceBuild } from "@mesolite/compose";
import { dockerfilePath } from "./dockerfile.ts";
import { type LocalEngine, runProgram } from "./local-engine.ts";

/** Before version 23, the docker program could use BuildKit without buildx. */
export type Builder = "buildx" | "buildkit" | "legacy" | "podman";

export async function builderOf({ program, isPodman, clientVersion }: LocalEngine): Promise<Builder> {
  if (isPodman) return "podman";
  if (process.env["DOCKER_BUILDKIT"] === "0") return "legacy";
  if ((await runProgram(program, ["buildx", "version"], {})).isSuccess) return "buildx";
  return Number.parseInt(clientVersion) < 23 ? "buildkit" : "legacy";
}

const builders: Readonly<Record<Builder, { readonly start: string; readonly skipped?: RegExp; readonly lacking?: RegExp }>> = {
  buildx: { start: "buildx build --load --progress=plain" },
  buildkit: {
    start: "build --progress=plain",
    skipped: /^--cache-(to|from=type)=/,
    lacking: /^--(build-context|allow|no-cache-filter)\b/,
  },
  legacy: {
    start: "build --force-rm",
    skipped: /^--cache-(to|from=type)=/,
    lacking: /^--(build-context|allow|no-cache-filter|secret|ssh)\b/,
  },
  // The OCI format has no HEALTHCHECK.
  podman: { start: "build --format=docker", skipped: /^--cache-/, lacking: /^--(allow|no-cache-filter)\b/ },
};

interface BuildCommand {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** An inline Dockerfile must be sent to the standard input. @param platform undefined for the engine's own */
export function buildCommand(
  builder: Builder,
  build: ServiceBuild,
  tags: readonly string[],
  platform: string | undefined,
): Result<BuildCommand> {
  const { start, skipped, lacking } = builders[builder];
  const file = build.inline === undefined ? (dockerfilePath(build) ?? build.dockerfile) : "-";
  const variable = (i: number): string => `MESOLITE_BUILD_SECRET_${i}`;
  const options = [
    ...[...tags, ...build.tags].map((tag) => `--tag=${tag}`),
    ...(file === undefined ? [] : [`--file=${file}`]),
    ...(platform === undefined ? [] : [`--platform=${platform}`]),
    ...Object.entries(build.args).map(([name, value]) => `--build-arg=${name}=${value}`),
    ...Object.entries(build.contexts).map(([name, value]) => `--build-context=${name}=${value}`),
    ...build.secrets.map(
      ({ id, file: path }, i) => `--secret=id=${id},${path === undefined ? `env=${variable(i)}` : `src=${path}`}`,
    ),
    ...build.options,
    ...build.localOptions,
  ].filter((option) => !skipped?.test(option));
  const [missing] = options.flatMap((option) => lacking?.exec(option)?.[0] ?? []);
  if (missing !== undefined) return err(`the build needs the option ${missing}; install Docker's buildx plugin`);
  const env = {
    ...Object.fromEntries(build.secrets.map(({ value = "" }, i) => [variable(i), value])),
    DOCKER_BUILDKIT: builder === "legacy" ? "0" : "1",
    DOCKER_DEFAULT_PLATFORM: "",
    // An attestation has the time of the build, so it would change the ID of an unchanged image.
    BUILDX_NO_DEFAULT_ATTESTATIONS: "1",
  };
  return ok({ args: [...start.split(" "), ...options, build.context], env });
}
