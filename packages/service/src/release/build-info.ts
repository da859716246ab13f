import { readFileSync } from "node:fs";
import { mesosVersion } from "@mesolite/runtime";
import { releasedFile } from "./released-file.ts";

export interface BuildInfo {
  readonly version: string;
  readonly date: string;
  readonly timeSeconds: number;
  readonly user: string;
  readonly gitSha?: string;
}

/** Returns the build time and commit of this program, as recorded by the build. */
export function buildInfo(): BuildInfo {
  const { builtMs, gitSha } = JSON.parse(readFileSync(releasedFile("build.json"), "utf8")) as Built;
  return {
    version: mesosVersion,
    date: new Date(builtMs).toISOString().slice(0, 19).replace("T", " "),
    timeSeconds: Math.floor(builtMs / 1000),
    user: "mesolite",
    ...(gitSha === undefined ? {} : { gitSha }),
  };
}

/** What `scripts/bundle.mjs` writes. */
interface Built {
  readonly builtMs: number;
  readonly gitSha?: string;
}
