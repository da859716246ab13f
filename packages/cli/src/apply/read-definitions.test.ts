import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readDefinitions } from "./read-definitions.ts";

function folder(files: Readonly<Record<string, string>>): string {
  const path = mkdtempSync(join(tmpdir(), "mesolite-definitions-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(path, name, ".."), { recursive: true });
    writeFileSync(join(path, name), text);
  }
  return path;
}

test("a folder stands for the definitions in and below it, by name", async () => {
  const files = { "b.json": '{"id":"b"}', "a/z.yml": "id: z", "a/notes.txt": "x", ".git/c.json": "{}", "c.YAML": "id: c" };
  const path = folder(files);
  const found = await readDefinitions([path]);
  expect(found.map(({ file, text }) => [file.slice(path.length), text])).toEqual([
    ["/a/z.yml", '{"id":"z"}'],
    ["/b.json", '{"id":"b"}'],
    ["/c.YAML", '{"id":"c"}'],
  ]);
});

test("YAML, several documents in a file too, goes where the same in JSON goes", async () => {
  const text = "# two\n---\nid: /web\ncmd: sleep 1\nenv: { A: 'yes' }\n---\nid: /shop\napps:\n  - id: a\n---\n";
  const path = join(folder({ "x.yaml": text.replaceAll("\n", "\r\n") }), "x.yaml");
  expect(await readDefinitions([path])).toMatchObject([
    {
      file: `${path}, document 1`,
      text: '{"id":"/web","cmd":"sleep 1","env":{"A":"yes"}}',
      route: { path: "/v2/apps/web?partialUpdate=false" },
    },
    { file: `${path}, document 2`, text: '{"id":"/shop","apps":[{"id":"a"}]}', route: { path: "/v2/groups/shop" } },
  ]);
});

/** Each stands for ten of the one before. */
const laughs = Array.from({ length: 9 }, (_, i) => `a${i + 1}: &a${i + 1} [${Array(10).fill(`*a${i}`).join(",")}]`).join("\n");

test.each([
  ["no file", undefined, /^Name a file or folder/],
  ["an empty folder", {}, /has no \.json, \.yaml or \.yml file$/],
  ["a mistake in YAML", { "x.yaml": "id: web\n cmd: x" }, /x\.yaml is no YAML: .*at line 1/],
  ["a sentence", { "x.yaml": "start the web" }, /x\.yaml has "start the web" where an app should be$/],
  ["only a remark", { "x.yaml": "# later" }, /x\.yaml has no definition$/],
  ["aliases of aliases", { "x.yaml": `a0: &a0 [x]\n${laughs}` }, /x\.yaml is no YAML that can be read: Excessive alias count/],
])("%s is refused with a sentence", async (_what, files, sentence) => {
  await expect(readDefinitions(files === undefined ? [] : [folder(files)])).rejects.toThrow(sentence);
});

test("a list of jobs is as many jobs; an id of an app's kind is none of a job", async () => {
  const path = folder({ "jobs.yaml": "- id: a\n  run: { cmd: x }\n- id: b\n  run: { cmd: y }\n" });
  expect((await readDefinitions([path])).map(({ route }) => route?.path)).toEqual([
    "/v0/scheduled-jobs/a?mayCreate=true",
    "/v0/scheduled-jobs/b?mayCreate=true",
  ]);
  const wrong = folder({ "job.json": '{"id":"/shop/clean","run":{"cmd":"x"}}' });
  await expect(readDefinitions([wrong])).rejects.toThrow("/shop/clean is no id of a job: write shop.clean");
});
