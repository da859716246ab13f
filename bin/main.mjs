import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** Runs before any code that an older Node.js could not parse. */
export function checkNode() {
  const [major, minor] = process.versions.node.split(".").map(Number);
  if (major > 26 || (major === 26 && minor >= 10)) return;
  console.error(`Mesolite needs Node.js 26.10 or newer, but ${process.execPath} is ${process.versions.node}.`);
  process.exit(1);
}

/** Runs a program from `dist/`. The installed package includes that directory; a new checkout must be built first. */
export async function main(name) {
  checkNode();
  const program = new URL(`../dist/${name}.js`, import.meta.url);
  if (!existsSync(program)) {
    const checkout = fileURLToPath(new URL("..", import.meta.url));
    console.error(`${name} is not built yet. Run this once: (cd ${checkout} && npm ci --ignore-scripts && npm run build)`);
    process.exit(1);
  }
  await import(program.href);
}

/** Runs a daemon from the list of services, like `mesolite NAME`. */
export async function service(name) {
  process.argv.splice(2, 0, name);
  await main("mesolite");
}
