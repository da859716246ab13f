import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** Runs a program from `dist/`. The installed package includes that directory; a new checkout must be built first. */
export async function main(name) {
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
