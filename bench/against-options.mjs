import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { fail } from "../scripts/prepare.mjs";

/** Reads the options of a benchmark that can also run the built checkout or installed package in `--against DIR`. */
export function readOptions() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { against: { type: "string" }, full: { type: "boolean" }, smoke: { type: "boolean" } },
  });
  const against = values.against && resolve(values.against);
  if (against && !existsSync(join(against, "dist/mesolite.js")))
    fail(`--against: ${against} is not a built checkout. Run "npm install" and "npm run build" there.`);
  return { full: values.full, against, words: positionals };
}
