// Usage: node mirror-program.js SPECS. Makes one pass for each input line, `live` or `final`, and then repeats that line.
import { writeSync } from "node:fs";
import { readLines } from "@mesolite/runtime/read-lines";
import { type MirrorSpec, TreeMirror } from "./tree-mirror.ts";

process.on("uncaughtException", ({ message }) => {
  writeSync(2, `${message}\n`);
  process.exit(1);
});
const mirrors = (JSON.parse(process.argv[2] ?? "") as MirrorSpec[]).map((spec) => new TreeMirror(spec));
for await (const line of readLines(process.stdin)) {
  await Promise.all(mirrors.map((mirror) => mirror.pass(line === "final")));
  writeSync(1, `${line}\n`);
}
process.exit();
