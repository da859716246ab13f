import { expect, test } from "vitest";
import { converted } from "../test/compose.ts";

const lines = (count: number, line: (i: number) => string): string => Array.from({ length: count }, (_, i) => line(i)).join("\n");
const services = (keys: string): string => `services:\n${lines(60, (i) => `  s${i}: { image: a, ${keys} }`)}\n`;
/** V4 has 900,000 characters. */
const dotEnv = `V0=${"0".repeat(90)}\n${lines(4, (i) => `V${i + 1}=${`$V${i}`.repeat(10)}`)}`;

test.each<[string, string, Record<string, string>?]>([
  ["nested aliases", `x-0: &a0 ${"x".repeat(5000)}\n${lines(9, (i) => `x-${i + 1}: &a${i + 1} [${`*a${i},`.repeat(10)}]`)}`],
  ["variables", services("user: a$V4")],
  ["variables without a value", services("environment: [V4]")],
  ["variables in .env", services(""), { ".env": `${dotEnv}\n${lines(60, (i) => `W${i}=$V4`)}` }],
  ["a variable in an alias", `x-a: &a $V4\n${services("user: *a")}`],
  ["a variable in an extended service", `${services("extends: base")}  base: { image: a, user: $V4 }`],
  ["a variable in an env file", services("env_file: a.env"), { "a.env": "A=$V4" }],
  ["a large env file", services("env_file: a.env"), { "a.env": `#${"a".repeat(900_000)}` }],
  ["a long key in an alias", `x-a: &a { ? ${"k".repeat(20_000)} : [${"a,".repeat(50)}] }\n${services("x-b: *a")}`],
  [
    "included files",
    `include:\n${lines(60, (i) => `- { path: a.yaml, project_directory: d${i} }`)}`,
    { "a.yaml": "services: { a: { image: a, user: $V4 } }" },
  ],
])("the total expansion of %s is limited", (_, text, files) => {
  expect(converted(text, { files: { ".env": dotEnv, ...files } }).problems).toEqual([
    expect.stringMatching(/, line \d+: error: the project is too large/),
  ]);
});

test("a message quotes only the start of a long value", () => {
  const { problems } = converted("services: { a: { image: a, scale: $V4 } }", { files: { ".env": dotEnv } });
  expect(problems).toEqual([expect.stringContaining("scale")]);
  expect(problems.join("").length).toBeLessThan(2000);
});
