import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readDefinitions } from "./read-definitions.ts";

function directoryWith(files: Readonly<Record<string, string>>): string {
  const path = mkdtempSync(join(tmpdir(), "mesolite-definitions-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(path, name, ".."), { recursive: true });
    writeFileSync(join(path, name), text);
  }
  return path;
}

test("reads a directory recursively, sorted by name", async () => {
  const files = { "b.json": '{"id":"b"}', "a/z.yml": "id: z", "a/notes.txt": "x", ".git/c.json": "{}", "c.YAML": "id: c" };
  const path = directoryWith(files);
  const found = await readDefinitions([path]);
  expect(found.map(({ file, text }) => [file.slice(path.length), text])).toEqual([
    ["/a/z.yml", '{"id":"z"}'],
    ["/b.json", '{"id":"b"}'],
    ["/c.YAML", '{"id":"c"}'],
  ]);
});

test("routes YAML like the equivalent JSON, including files with several documents", async () => {
  const text = "# two\n---\nid: /web\ncmd: sleep 1\nenv: { A: 'yes' }\n---\nid: /shop\napps:\n  - id: a\n---\n";
  const path = join(directoryWith({ "x.yaml": text.replaceAll("\n", "\r\n") }), "x.yaml");
  expect(await readDefinitions([path])).toMatchObject([
    {
      file: `${path}, document 1`,
      text: '{"id":"/web","cmd":"sleep 1","env":{"A":"yes"}}',
      route: { path: "/v2/apps/web?partialUpdate=false" },
    },
    { file: `${path}, document 2`, text: '{"id":"/shop","apps":[{"id":"a"}]}', route: { path: "/v2/groups/shop" } },
  ]);
});

/** Each anchor expands to ten copies of the previous one. */
const laughs = Array.from({ length: 9 }, (_, i) => `a${i + 1}: &a${i + 1} [${Array(10).fill(`*a${i}`).join(",")}]`).join("\n");

test.each([
  ["no file", undefined, /^There is no Compose file .* Specify a file or directory/],
  ["an empty directory", {}, /contains no \.json, \.yaml or \.yml files$/],
  ["invalid YAML", { "x.yaml": "id: web\n cmd: x" }, /x\.yaml, line 1: invalid YAML: /],
  ["plain text", { "x.yaml": "start the web" }, /x\.yaml: expected a definition, got "start the web"$/],
  ["a file with only a comment", { "x.yaml": "# later" }, /x\.yaml contains no definitions$/],
  ["deeply nested aliases", { "x.yaml": `a0: &a0 [x]\n${laughs}` }, /x\.yaml, line \d+: aliases expand to more than/],
])("rejects %s with an error message", async (_what, files, errorMessage) => {
  await expect(readDefinitions(files === undefined ? [] : [directoryWith(files)])).rejects.toThrow(errorMessage);
});

test("splits a list of jobs, and rejects a job whose ID has the format of an app ID", async () => {
  const path = directoryWith({ "jobs.yaml": "- id: a\n  run: { cmd: x }\n- id: b\n  run: { cmd: y }\n" });
  expect((await readDefinitions([path])).map(({ route }) => route?.path)).toEqual([
    "/v0/scheduled-jobs/a?mayCreate=true",
    "/v0/scheduled-jobs/b?mayCreate=true",
  ]);
  const wrong = directoryWith({ "job.json": '{"id":"/shop/clean","run":{"cmd":"x"}}' });
  await expect(readDefinitions([wrong])).rejects.toThrow("/shop/clean is not a valid job ID; use shop.clean");
});

async function valueOf(text: string, name = "x.yaml"): Promise<unknown> {
  const [definition] = await readDefinitions([directoryWith({ [name]: text })]);
  return JSON.parse(definition?.text ?? "");
}

test.each<[string, string, unknown]>([
  [
    "a merge key: the mapping's own keys win in any position",
    "- &base {mem: 512, user: nobody, env: {A: a}}\n- mem: 64\n  <<: *base\n  env: {B: b}",
    [expect.anything(), { mem: 64, user: "nobody", env: { B: "b" } }],
  ],
  [
    "a list of merged mappings: the first wins",
    "a: &a {x: 1}\nb: &b {<<: *a, x: 2, y: 2}\nc: {<<: [*a, *b, {z: 3}]}",
    { a: { x: 1 }, b: { x: 2, y: 2 }, c: { x: 1, y: 2, z: 3 } },
  ],
  ["a merge key with its tag, as yq writes it", "a: &a {x: 1}\nb:\n  !!merge <<: *a", { a: { x: 1 }, b: { x: 1 } }],
  ["a quoted '<<' as an ordinary key", "'<<': x", { "<<": "x" }],
  ["a file in flow style", "[&a {x: 1}, {<<: *a}]", [{ x: 1 }, { x: 1 }]],
  ["one anchor for many apps", `- &a {x: 1}\n${"- <<: *a\n".repeat(500)}`, Array.from({ length: 501 }, () => ({ x: 1 }))],
  ["a redefined anchor", "x:\n- &a 1\n- *a\n- &a 2\n- *a", { x: [1, 1, 2, 2] }],
  [
    "keys that look like numbers or booleans",
    "8080: a\ntrue: b\n1.10: c\n007: d",
    { 8080: "a", true: "b", "1.10": "c", "007": "d" },
  ],
  ["tags of JSON's types", "a: !!str 007\nb: !!int '7'\nc: ! 1\nd: !!seq []", { a: "007", b: 7, c: "1", d: [] }],
  ["exact numbers", "x:\n- 0o17\n- 0x1F\n- 0.10\n- 0\n- 1e21\n- 9007199254740992", { x: [15, 31, 0.1, 0, 1e21, 2 ** 53] }],
  ["what only YAML 1.1 converts", "%YAML 1.2\n---\nx:\n- no\n- 22:22\n- 2026-01-01", { x: ["no", "22:22", "2026-01-01"] }],
  [
    "the key __proto__",
    "a: &a {__proto__: {x: 1}}\nb: {<<: *a}",
    JSON.parse('{"a":{"__proto__":{"x":1}},"b":{"__proto__":{"x":1}}}'),
  ],
])("YAML supports %s", async (_, text, value) => {
  expect(await valueOf(text)).toEqual(value);
});

test.each([
  ["user: !secret x", "unsupported tag !secret"],
  ["env: !include {a: b}", "unsupported tag !include"],
  ["!secret user: x", "unsupported tag !secret"],
  ["a: !!binary aGk=", "unsupported tag !!binary"],
  ["a: !!set {b}", "unsupported tag !!set"],
  ["a: !!omap [b: c]", "unsupported tag !!omap"],
  ["a: !!timestamp 2026-01-01", "unsupported tag !!timestamp"],
  ["a: !!merge <<", "unsupported tag !!merge"],
  ["a: !!int many", "invalid YAML"],
  ["a: !!str [b]", "invalid YAML"],
  ["mem: .inf", "JSON cannot represent the number .inf"],
  ["mem: [-.Inf]", "JSON cannot represent the number -.Inf"],
  ["mem: .nan", "JSON cannot represent the number .nan"],
  ["mem: 1e999", "JSON cannot represent the number 1e999"],
  ["mem: 1e-999", "1e-999 would be rounded to 0"],
  ["mem: 9007199254740993", "9007199254740993 would be rounded to 9007199254740992"],
  ["mem: 0x20000000000001", "0x20000000000001 would be rounded"],
  ["mode: 0755", "0755 has a leading zero"],
  ["id: again", 'duplicate key "id"'],
  ["a: {1: b, '1': c}", 'duplicate key "1"'],
  ["a: {<<: {b: c}, <<: {d: e}}", "duplicate merge key"],
  ["<<: text", "<< needs a mapping or a list of mappings"],
  ["<<: [[]]", "<< needs a mapping or a list of mappings"],
  ["[a, b]: c", "a key must be a string"],
  ["~: c", "a key must be a string"],
  ["env: {A: {{ value }}}", "a key must be a string"],
  ["<<: *missing", "*missing has no anchor"],
  ["a: &a [*a]", "*a has no anchor"],
])("YAML with %s is rejected with its line", async (line, message) => {
  await expect(valueOf(`id: first\n---\nid: second\n${line}\ncmd: x`)).rejects.toThrow(`x.yaml, line 4: ${message}`);
});

test.each([
  ["# old\n%YAML 1.1\n---\nid: x", "line 2: only YAML 1.2 is supported"],
  ["%UNKNOWN directive\n---\nid: x", "line 1: invalid YAML"],
  ["a: &a 1\n---\nb: *a", "line 3: *a has no anchor"],
])("the YAML stream %j is rejected with its line", async (text, message) => {
  await expect(valueOf(text)).rejects.toThrow(`x.yaml, ${message}`);
});

test.each([
  ['"\\u0069d": "again"', 'duplicate key "id"'],
  ['"env": {"A": "a", "B": ["A"], "A": "b"}', 'duplicate key "A"'],
  ['"mem": 1e999', "JSON cannot represent the number 1e999"],
  ['"ports": [1, -9007199254740993]', "-9007199254740993 would be rounded"],
])("JSON with %s is rejected with its line", async (line, message) => {
  await expect(valueOf(`{\n"id": "x",\n${line}\n}`, "x.json")).rejects.toThrow(`x.json, line 3: ${message}`);
});

test("JSON may repeat a key in other objects, and have keys and numbers inside strings", async () => {
  const value = { id: "id", apps: [{ id: "a" }, { id: "b" }], cmd: 'echo {"id": 1e999, "id": 2} \\', cpus: 0.1 + 0.2 };
  expect(await valueOf(JSON.stringify(value), "x.json")).toEqual(value);
});

test.each([
  ["- {id: j, run: {cmd: date}}\n-\n", "item 2 is empty"],
  ["- id: /web\n- web\n", "item 2 must be an app, pod, group or job, not a string"],
  ["[[]]", "item 1 must be an app, pod, group or job, not a list"],
  ["run: {cmd: date}\n", 'a job needs an "id" that is a string'],
  ["id: 7\ncontainers: []\n", 'a pod needs an "id" that is a string'],
  ["id:\npods: []\n", 'a group needs an "id" that is a string'],
])("%j is rejected before anything is sent", async (text, message) => {
  const path = join(directoryWith({ "x.yaml": text }), "x.yaml");
  await expect(readDefinitions([path])).rejects.toThrow(`${path}: ${message}`);
});

test("splits a list into its definitions unless it contains only apps", async () => {
  const path = join(directoryWith({ "x.yaml": "- id: a\n- {id: p, containers: []}\n- {id: j, run: {}}\n" }), "x.yaml");
  expect((await readDefinitions([path])).map(({ file, route }) => [file.slice(path.length), route?.path])).toEqual([
    [", app 1", "/v2/apps/a?partialUpdate=false"],
    [", pod 2", "/v2/pods/p"],
    [", job 3", "/v0/scheduled-jobs/j?mayCreate=true"],
  ]);
});
