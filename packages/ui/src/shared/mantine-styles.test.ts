import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";

const src = join(import.meta.dirname, "..");
const mantine = dirname(createRequire(import.meta.url).resolve("@mantine/core/styles.css"));

test("imports the style sheets of exactly the Mantine components in use, including their internal dependencies", () => {
  const imported = readFileSync(join(import.meta.dirname, "mantine-styles.ts"), "utf8");
  const files = readdirSync(src, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".tsx"));
  const used = withInner(files.flatMap((file) => importedNames(readFileSync(join(src, file), "utf8"))));
  expect([...used]).toEqual(expect.arrayContaining(["NumberInput", "Popover", "UnstyledButton"]));
  const missing = [...used].filter(
    (name) => existsSync(join(mantine, "styles", `${name}.css`)) && !imported.includes(`styles/${name}.css"`),
  );
  expect(missing).toEqual([]);
  const sheets = [...imported.matchAll(/styles\/([A-Z]\w*)\.css"/g)].map(([, name = ""]) => name);
  expect(sheets.filter((name) => !used.has(name))).toEqual([]);
});

function importedNames(source: string): string[] {
  const lists = [...source.matchAll(/import \{([^}]*)\} from "@mantine\/core"/g)].map((match) => match[1] ?? "");
  return lists.flatMap((list) => list.split(",").map((name) => name.trim()));
}

/** Returns the components, plus all the components that their modules import. */
function withInner(names: readonly string[]): Set<string> {
  const found = new Set(names);
  for (const name of found) {
    const directory = join(mantine, "esm/components", name);
    if (!existsSync(directory)) continue;
    for (const file of readdirSync(directory).filter((entry) => entry.endsWith(".mjs"))) {
      for (const match of readFileSync(join(directory, file), "utf8").matchAll(/from "\.\.\/(\w+)\//g))
        if (match[1]) found.add(match[1]);
    }
  }
  return found;
}
