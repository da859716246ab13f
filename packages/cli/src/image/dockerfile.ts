/** Finds what a Dockerfile uses besides its context. */
import { existsSync, readFileSync } from "node:fs";
import { isAbsolute, resolve } from "node:path";
import type { ServiceBuild } from "@mesolite/compose";

export interface Dockerfile {
  readonly text: string;
  /** The images that the build starts or copies from. */
  readonly baseImages: readonly string[];
  /** Whether it may have an input that only the engine can see, such as a download. */
  readonly hasUnknownInput: boolean;
}

/** Returns undefined for an inline or remote Dockerfile. */
export function dockerfilePath({ context, dockerfile, inline }: ServiceBuild): string | undefined {
  if (inline !== undefined || !isAbsolute(context)) return undefined;
  const paths = (dockerfile ? [dockerfile] : ["Dockerfile", "dockerfile", "Containerfile"]).map((name) => resolve(context, name));
  return paths.find((path) => existsSync(path)) ?? paths[0];
}

export function readDockerfile(build: ServiceBuild, platforms: readonly string[]): Dockerfile {
  const path = dockerfilePath(build);
  const text = path === undefined ? (build.inline ?? "") : readFileSync(path, "utf8");
  const inputs = platforms.map((platform) => inputsOf(instructionsOf(text), build.args, platform));
  const images = inputs.flatMap((one) => one.images).filter((name) => !Object.hasOwn(build.contexts, name));
  const ofContexts = Object.values(build.contexts).flatMap((context) => /^docker-image:\/\/(.*)/.exec(context)?.[1] ?? []);
  const frontend = build.args["BUILDKIT_SYNTAX"] ?? /^\s*#\s*syntax\s*=\s*(\S+)/im.exec(text)?.[1];
  return {
    text,
    baseImages: [...new Set([...images.filter((name) => !name.includes("$")), ...ofContexts])],
    hasUnknownInput:
      (frontend !== undefined && !/\/dockerfile(-upstream)?([:@]|$)/.test(frontend)) ||
      images.some((name) => name.includes("$")) ||
      inputs.some(({ added }) => added.some((source) => /^\$|^[\w$]+:\/\/|^[^/]+@[^/]+:/.test(source))),
  };
}

/** Returns the words of each instruction. The lines of a here-document count too, which can only cause an unnecessary build. */
function instructionsOf(text: string): readonly string[][] {
  const continuation = /^\s*#\s*escape\s*=\s*`/im.test(text) ? /`[ \t\r]*\n\s*?(?=[ \t]*\S)/g : /\\[ \t\r]*\n\s*?(?=[ \t]*\S)/g;
  const lines = text.replace(/^\s*#.*/gm, "").replace(continuation, "");
  return lines.split("\n").map((line) => line.replace(/^\s*ONBUILD\s/i, "").match(/("[^"]*"|'[^']*'|\S)+/g) ?? []);
}

/** A value that is not known keeps its `$`. */
function inputsOf(
  instructions: readonly string[][],
  args: ServiceBuild["args"],
  TARGETPLATFORM: string,
): { readonly images: readonly string[]; readonly added: readonly string[] } {
  const [TARGETOS, TARGETARCH, TARGETVARIANT = ""] = TARGETPLATFORM.split("/");
  const globals = new Map(Object.entries({ TARGETPLATFORM, TARGETOS, TARGETARCH, TARGETVARIANT }));
  for (const name of ["BUILDPLATFORM", "BUILDOS", "BUILDARCH", "BUILDVARIANT", "TARGETSTAGE"]) globals.set(name, `$${name}`);
  const stages = new Map<string, typeof globals>([["scratch", new Map()]]);
  const [images, copiedFrom, added]: [string[], string[], string[]] = [[], [], []];
  let variables = globals;
  for (const [keyword = "", ...all] of instructions) {
    const words = all.slice(all.findIndex((word) => !word.startsWith("--")));
    const flags = all.slice(0, -words.length);
    const instruction = keyword.toUpperCase();
    if (instruction === "FROM") {
      const [base = "", , stage = ""] = words.map((word) => expanded(word, globals));
      if (!stages.has(base.toLowerCase())) images.push(base);
      variables = new Map(stages.get(base.toLowerCase()));
      stages.set(stage.toLowerCase(), variables);
    } else if (instruction === "ARG" || instruction === "ENV") {
      const pairs = instruction === "ENV" && !words[0]?.includes("=") ? [words.join("=")] : words;
      for (const [name = "", value] of pairs.map((pair) => pair.split(/=(.*)/))) {
        const own = value === undefined ? (variables.get(name) ?? globals.get(name)) : expanded(value, variables);
        variables.set(name, (instruction === "ARG" ? args[name] : undefined) ?? own ?? "");
      }
    } else if (instruction === "ADD" && !flags.some((flag) => flag.startsWith("--checksum="))) {
      const paths = words[0]?.startsWith("[") ? (words.join(" ").match(/"[^"]*"/g) ?? []) : words;
      added.push(...paths.slice(0, -1).map((source) => expanded(source, variables)));
    } else if (instruction === "COPY" || instruction === "RUN")
      for (const flag of flags) copiedFrom.push(/^--(?:mount=(?:.*,)?)?from=([^,]+)/.exec(expanded(flag, variables))?.[1] ?? "");
  }
  // An instruction can copy from a later stage, and from a stage by its number.
  return { images: [...images, ...copiedFrom.filter((name) => !stages.has(name.toLowerCase()) && !/^\d*$/.test(name))], added };
}

function expanded(word: string, variables: ReadonlyMap<string, string | undefined>): string {
  return word
    .replace(/["']/g, "")
    .replace(/\$(\w+)|\$\{(\w+)(?::?([-+])([^}$]*))?\}/g, (all, bare?: string, name = "", operator?: string, other = "") => {
      const value = variables.get(bare ?? (name as string));
      if (value === undefined || value.includes("$")) return all;
      if (operator === "+") return value && (other as string);
      return value || (other as string);
    });
}
