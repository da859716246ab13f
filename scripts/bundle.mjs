// Builds dist/, the content of the `mesolite` package: the programs in bin/, the SDK and the daemons' helper programs, bundled so
// that they need no node_modules. dist/ is flat, because a program looks for helpers and the web UI in its own directory.
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { rolldown } from "rolldown";
import { dts } from "rolldown-plugin-dts";
import { filesBelow } from "./files-below.mjs";
import { root } from "./prepare.mjs";
import { thirdPartyLicenses } from "./third-party-licenses.mjs";

const dist = join(root, "dist");
const build = await rolldown({
  input: entries(),
  cwd: root,
  platform: "node",
  checks: { pluginTimings: false },
  plugins: [
    { name: "require-builtins", renderChunk: requireBuiltins },
    { name: "ascii-only", generateBundle: escapeNonAscii },
    thirdPartyLicenses(),
  ],
  // Otherwise shared code may be placed in one program's entry file, and starting another program would run that one too.
  experimental: { chunkOptimization: false },
  resolve: { conditionNames: ["source", "node", "import", "default"], mainFields: ["module", "main"] },
  // Only programs have side effects when they are loaded.
  treeshake: { moduleSideEffects: [{ test: /packages\/(?!cli\/)[^/]+\/src\/(?!.*-program)/, sideEffects: false }] },
});
const { output } = await build.write({
  dir: dist,
  format: "esm",
  entryFileNames: "[name].js",
  // The index.ts of every package would be named "src".
  chunkFileNames: (chunk) =>
    chunk.isDynamicEntry && chunk.name !== "src" ? "[name].js" : `${largestPackage(chunk.moduleIds)}.js`,
  // Every program loads these small modules. One file for all of them shortens each start.
  codeSplitting: {
    groups: [
      {
        name: "base",
        test: /packages\/base\/src\/(flags\/|(assert|bytes|cluster-network|daemons|duration|ipv4-range|log-index|one-line|own-labels|result|span-text)\.ts)/,
      },
      // The group also takes the modules that these import: the contexts file, output and error reporting.
      {
        name: "cli-base",
        test: /cli\/src\/(contexts\/(select|machine)-context|daemon\/require-linux|logs\/note)\.ts|member-server\/src\/machine\/layout\.ts/,
      },
      { name: "log-pattern", test: /api\/src\/log-pattern\.ts|runtime\/src\/unless-slow\.ts/ },
      // Every command that contacts a cluster loads these clients together.
      { name: "client", test: /packages\/client\/src\/(machine-names|marathon-client|mesos-client|node-transport)\.ts/ },
    ],
  },
  comments: false,
});
await build.close();
const programs = new Set(output.filter((file) => file.isEntry).map((file) => file.fileName));
for (const { fileName, imports = [] } of output) {
  const program = imports.find((name) => programs.has(name));
  if (program !== undefined) throw new Error(`${fileName} would start the program ${program}, which it shares code with`);
}
writeFileSync(join(dist, "build.json"), `${JSON.stringify(buildInfo())}\n`);
await bundleTypes();

/**
 * Importing a built-in module evaluates all of its lazy exports, and requiring it does not. `node:tls` would load the root
 * certificates, and `node:http` would load a WebSocket client, which takes 4 MB in every process and thread.
 */
function requireBuiltins(code) {
  const changed = code.replaceAll(
    /^import (?:\* as )?(\{[^}]*\}|[\w$]+) from ("node:(?:http|tls)");$/gm,
    (_, names, module) => `const ${names.replaceAll(" as ", ": ")} = process.getBuiltinModule(${module});`,
  );
  return changed === code ? null : changed;
}

/** V8 keeps the source of every module in memory, with two bytes for each character if one of them is not ASCII. */
function escapeNonAscii(_options, bundle) {
  for (const file of Object.values(bundle)) {
    if (file.type !== "chunk") continue;
    // An escape would change the meaning after a backslash, and in a raw template.
    if (/(?<!\\)(?:\\\\)*\\[\u0080-\uffff]|String\.raw`[^`]*[\u0080-\uffff]/.test(file.code)) continue;
    file.code = file.code.replaceAll(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
  }
}

/** Maps each entry point in dist/ to its source file. */
function entries() {
  const programs = readdirSync(join(root, "bin")).filter((name) => existsSync(join(root, `packages/cli/src/${name}.ts`)));
  const started = filesBelow(join(root, "packages")).filter((path) => /^[^/]+\/src\/.*-program\.ts$/.test(path));
  return {
    ...Object.fromEntries(programs.map((name) => [name, `packages/cli/src/${name}.ts`])),
    sdk: "packages/sdk/src/index.ts",
    "sdk-testing": "packages/sdk/src/testing/index.ts",
    ...Object.fromEntries(started.map((path) => [basename(path, ".ts"), `packages/${path}`])),
  };
}

/** Bundles the SDK's type declarations from the compiler's output, for users of the installed package. */
async function bundleTypes() {
  const input = { sdk: "packages/sdk/dist/index.d.ts", "sdk-testing": "packages/sdk/dist/testing/index.d.ts" };
  const types = await rolldown({
    input,
    cwd: root,
    platform: "node",
    checks: { pluginTimings: false },
    resolve: { conditionNames: ["types"] },
    plugins: [dts({ dtsOnly: true, generator: "oxc", resolver: "oxc", tsconfig: false }), thirdPartyLicenses()],
  });
  await types.write({ dir: dist, format: "esm", chunkFileNames: "types.d.ts" });
  await types.close();
}

/** Names a shared chunk after the package that contributes most of its code, so that stack traces are readable. */
function largestPackage(modules) {
  const sizes = new Map();
  for (const module of modules) {
    const name = /(?:node_modules\/(?:@[^/]+\/)?|packages\/)([^/]+)/.exec(relative(root, module))?.[1] ?? "shared";
    sizes.set(name, (sizes.get(name) ?? 0) + (existsSync(module) ? statSync(module).size : 0));
  }
  return [...sizes].toSorted(([, a], [, b]) => b - a)[0]?.[0] ?? "shared";
}

function buildInfo() {
  const commit = existsSync(join(root, ".git")) && execFileSync("git", ["rev-parse", "HEAD"], { cwd: root, encoding: "utf8" });
  return { builtMs: Date.now(), ...(commit && { gitSha: commit.trim() }) };
}
