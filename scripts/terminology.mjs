// Rejects nonstandard terms in docs, comments, messages, identifiers and file names, and names the standard term for each.
// Usage: node scripts/terminology.mjs [REPOSITORY]
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./prepare.mjs";

/** Each pattern is matched as whole words, after camelCase and kebab-case names are split into words. */
const terms = [
  ["somebody|whoever", "the client, the caller or the operator"],
  ["anew", "again"],
  ["mend(s|ed|ing)?", "fix"],
  ["makers?", "implementation or backend"],
  ["doors?|doorkeepers?", "endpoint, listener or authenticator"],
  ["walls?(?! (clock|time))", "isolator or limit"],
  ["strangers?", "unauthenticated client or unknown value"],
  ["errands?", "pending backup or restore"],
  ["remarks?", "warning"],
  ["patience", "timeout"],
  ["prospects", "available capacity"],
  ["timetable|agenda", "schedule"],
  ["rehears(e|es|ed|al)", "dry run"],
  ["last words", "fatal error message"],
  ["under way", "in progress"],
].map(([pattern, instead]) => ({ pattern: new RegExp(`\\b(${pattern})\\b`, "i"), instead }));

/** Released names: routes, response fields, stored keys, recorded fields and SDK exports cannot change. */
const releasedNames = [/["`](mend|errand)["`]/g, /\/prospects\b/g, /\b(underWay|mendedAtMs)\b/g];

/** Generated code, stored data of old releases, and the two files that have to name the terms. */
const exempt =
  /^(package-lock\.json|LICENSE|packages\/wire\/src\/gen\/|tests\/(stored|released)\/.*(?<!\.ts)$|.*\/terminology\.)|\.png$/;

const repository = process.argv[2] ?? root;
const problems = listFiles().flatMap((file) =>
  [file, ...readFileSync(join(repository, file), "utf8").split("\n")].flatMap((text, line) =>
    [...problemsIn(text), ...releasesIn(file, text)].map((problem) => `${file}${line === 0 ? "" : `:${line}`}: ${problem}`),
  ),
);
for (const problem of problems) console.error(problem);
console.log(`terminology: ${problems.length} problems`);
process.exitCode = problems.length === 0 ? 0 : 1;

function listFiles() {
  return execFileSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
    cwd: repository,
    encoding: "utf8",
  })
    .split("\0")
    .filter((file) => file !== "" && !exempt.test(file) && existsSync(join(repository, file)));
}

/** Only the migrations and the version check may name a release, so that no other code depends on one. */
function releasesIn(file, text) {
  const isSource = /^packages\/(?!compose\/)[^/]+\/src\/(?!.*(\.test|\/?migrations|\/?versions)\.tsx?$)/.test(file);
  const found = isSource && /(?<![\d.])0\.[1-5]\.0(?!\.?\d)/.exec(text);
  return found ? [`"${found[0]}": only a migration or the version check may name a release`] : [];
}

function problemsIn(text) {
  const words = releasedNames
    .reduce((rest, name) => rest.replaceAll(name, ""), text)
    .replaceAll(/([a-z])(?=[A-Z])/g, "$1 ")
    .replaceAll(/[-_]/g, " ");
  return terms.flatMap(({ pattern, instead }) => {
    const found = pattern.exec(words);
    return found ? [`"${found[0]}": write ${instead}`] : [];
  });
}
