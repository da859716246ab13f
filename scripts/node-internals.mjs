// Checks that only one module uses undocumented interfaces of Node.js. The compiler cannot, because @types/node declares some of
// them and a cast reaches the others.
//
// Usage: node scripts/node-internals.mjs [REPOSITORY]
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { filesBelow } from "./files-below.mjs";
import { root as thisRepository } from "./prepare.mjs";

const root = process.argv[2] ?? thisRepository;
const home = "packages/net/src/node-internals.ts";

/** Matched against code without its strings, which contain names such as `_http._tcp`. */
const names = [
  /(?<!\.)\._[a-zA-Z]\w*/,
  /\b_(handle|parent|httpMessage|readableState|writableState)\b/,
  /\b(process\.(binding|reallyExit)|internalBinding|getOwnPropertySymbols|setFlagsFromString)\b/,
  /\b(HTTPParser|onIncoming|assignSocket|detachSocket|new ServerResponse)\b/,
  /\b(shouldKeepAlive|chunkedEncoding|useChunkedEncodingByDefault|httpAllowHalfOpen)\b/,
  /\b(socket\.(parser|server|ssl)|response\.(closed|destroyed)|\w*[cC]ontext\.context)\b/,
  /\bas \w*(Socket|Server|ServerResponse|IncomingMessage|SecureContext) & /,
];
const strings = [
  /[\w).]\["_[a-zA-Z]\w*"\]/,
  /"(node:)?(_(http|tls|stream)_\w+|internal\/[\w/]+)"/,
  // Node.js documents that a program may emit `connection`, but none of these.
  /\.emit\("(listening|data|drain|request|upgrade|secureConnection)"/,
];

const problems = readdirSync(join(root, "packages"))
  .map((name) => `packages/${name}/src`)
  .flatMap((src) => filesBelow(join(root, src)).map((file) => `${src}/${file}`))
  .filter((file) => file.endsWith(".ts") && !file.endsWith(".test.ts") && file !== home)
  .flatMap(check);
for (const problem of problems) console.error(problem);
console.log(`node internals: ${problems.length} problems`);
process.exit(problems.length === 0 ? 0 : 1);

function check(file) {
  const lines = readFileSync(join(root, file), "utf8").split("\n");
  return lines.flatMap((line, index) => {
    const code = line.replace(/^\s*\/?\*.*|(^|\s)\/\/.*/, "");
    const bare = code.replace(/"(?:[^"\\]|\\.)*"|`(?:[^`\\]|\\.)*`|\\./g, '""');
    const found = [...names.map((name) => name.exec(bare)), ...strings.map((text) => text.exec(code))].find(Boolean);
    return found
      ? [`${file}:${index + 1}: ${found[0]} is undocumented; use it in ${home}, with a startup test or a fallback`]
      : [];
  });
}
