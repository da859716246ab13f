// Checks the direction of imports. A package may import only packages that its package.json lists and that are in a lower layer,
// and only through their exports. ARCHITECTURE.md describes the layers; directory-order.mjs orders the directories inside a
// package.
//
// Usage: node scripts/layers.mjs [REPOSITORY]
import { readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { checkDirectoryOrder, directoryOrder } from "./directory-order.mjs";
import { root as thisRepository } from "./prepare.mjs";

const root = resolve(process.argv[2] ?? thisRepository);

const packages = readdirSync(join(root, "packages"));

/** The layers, lowest first. An import within one layer must be listed in `sideways`. */
const layers = [
  ["base", "api", "wire", "resources", "http-api", "allocator"],
  ["master", "agent", "marathon", "membership"],
  ["runtime", "net", "coordination", "zookeeper", "host-network", "containers"],
  ["client", "service", "compose"],
  packages.filter((name) => name.endsWith("-server")),
  ["cluster", "machine-setup", "sim"],
  ["sdk"],
  ["cli", "ui"],
];
const sideways = new Set([
  "api>base",
  "wire>base",
  "http-api>base",
  "http-api>resources",
  "http-api>wire",
  "resources>base",
  "resources>wire",
  "allocator>base",
  "allocator>resources",
  "allocator>wire",
  "coordination>zookeeper",
  "host-network>runtime",
  "containers>host-network",
  "containers>net",
  "containers>runtime",
  "service>client",
]);
/** The cores and their dependencies, which must not import Node.js modules. */
const pure = new Set([...layers[0], ...layers[1]]);

const layerOf = (name) => layers.findIndex((floor) => floor.includes(name));
const problems = [];

for (const name of packages) checkPackage(name);
report();

function checkPackage(name) {
  if (layerOf(name) < 0) problems.push(`packages/${name}: is not assigned to a layer; add it to scripts/layers.mjs`);
  const manifest = JSON.parse(readFileSync(join(root, "packages", name, "package.json"), "utf8"));
  const declared = new Set(Object.keys({ ...manifest.dependencies, ...(name === "ui" ? manifest.devDependencies : {}) }));
  const src = `packages/${name}/src`;
  const importsByFile = new Map();
  for (const file of sources(join(root, src)))
    importsByFile.set(relative(join(root, src), file), [...imports(readFileSync(file, "utf8"))]);
  for (const [file, targets] of importsByFile) {
    for (const target of targets) checkImport(name, declared, `${src}/${file}`, target);
  }
  if (name in directoryOrder) problems.push(...checkDirectoryOrder(src, directoryOrder[name], importsByFile));
}

function checkImport(name, declared, file, target) {
  if (target.startsWith(".")) return;
  if (target.startsWith("node:")) {
    if (pure.has(name)) problems.push(`${file}: imports ${target}, but ${name} is pure: take it as an event or an argument`);
    return;
  }
  const inside = /^@mesolite\/([^/]+)(\/.*)?$/.exec(target);
  const packageName = inside
    ? `@mesolite/${inside[1]}`
    : target
        .split("/")
        .slice(0, target.startsWith("@") ? 2 : 1)
        .join("/");
  if (!declared.has(packageName)) problems.push(`${file}: imports ${target}, which packages/${name}/package.json does not name`);
  if (!inside) return;
  if (inside[2] && !allowedSubpath(target)) problems.push(`${file}: reaches into ${target}; import from ${packageName}`);
  const from = layerOf(name);
  const to = layerOf(inside[1]);
  if (to > from || (to === from && !sideways.has(`${name}>${inside[1]}`))) {
    problems.push(`${file}: ${name} must not import ${inside[1]} (imports point downwards, see ARCHITECTURE.md)`);
  }
}

function allowedSubpath(target) {
  const [, name, subpath] = /^@mesolite\/([^/]+)\/(.*)$/.exec(target);
  const manifest = JSON.parse(readFileSync(join(root, "packages", name, "package.json"), "utf8"));
  return `./${subpath}` in (manifest.exports ?? {});
}

function* sources(directory) {
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) yield* sources(path);
    else if (/\.tsx?$/.test(entry.name) && !/\.test\.tsx?$/.test(entry.name)) yield path;
  }
}

function* imports(text) {
  for (const match of text.matchAll(
    /(?:^|\n)\s*(?:import|export)\b[^'"`;]*?from\s*["']([^"']+)["']|\bimport\s*\(\s*["']([^"']+)["']|(?:^|\n)\s*import\s*["']([^"']+)["']/g,
  )) {
    yield match[1] ?? match[2] ?? match[3];
  }
}

function report() {
  for (const problem of problems) console.error(problem);
  console.log(problems.length === 0 ? "layers: every import points downwards" : `layers: ${problems.length} problems`);
  process.exit(problems.length === 0 ? 0 : 1);
}
