import { expect, test } from "vitest";
import { typed } from "./messages.ts";

const here = process.cwd();

test.each([
  ["a global package", "/usr/bin/mesolite", { PATH: "/bin:/usr/bin" }, "mesolite"],
  [
    "npx, which adds its directory to the PATH",
    "/x/.bin/mesolite",
    { PATH: "/x/.bin", npm_lifecycle_event: "npx" },
    "npx mesolite",
  ],
  ["a package in this directory", `${here}/node_modules/.bin/mesolite`, { PATH: "/bin" }, "node_modules/.bin/mesolite"],
  ["a checkout", `${here}/bin/mesolite`, { PATH: "/bin" }, "bin/mesolite"],
  ["a checkout's npm run up", "mesolite", { PATH: "/bin", npm_lifecycle_event: "up" }, "bin/mesolite"],
])("names programs the way the user can run them: %s", (_what, script, environment, text) => {
  expect(typed("mesolite", script, environment)).toBe(text);
});
