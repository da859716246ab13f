import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { readDefinitions } from "../apply/read-definitions.ts";
import type { ProjectOptions } from "./project-options.ts";

function directoryWith(files: Readonly<Record<string, string>>): string {
  const path = mkdtempSync(join(tmpdir(), "mesolite-compose-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(join(path, name, ".."), { recursive: true });
    writeFileSync(join(path, name), content);
  }
  return path;
}

const shop = "name: shop\nservices:\n  web: { image: app }\n";

describe("the format of a file", () => {
  test.each([
    ["a.yaml", "apiVersion: apps/v1\nkind: Deployment\n", "a Kubernetes manifest"],
    ["a.yaml", "{{- if .Values.on }}\napiVersion: v1\nkind: Service\n{{- end }}", "a Kubernetes manifest"],
    ["a.json", '{"apiVersion": "v1", "kind": "List", "items": []}', "a Kubernetes manifest"],
    ["a.hcl", '# The web app\njob "web" {\n  group "web" {}\n}', "a Nomad job"],
    ["a.json", '{"Job": {"ID": "web", "TaskGroups": []}}', "a Nomad job"],
    ["a.json", '{"ID": "web", "TaskGroups": []}', "a Nomad job"],
  ])("%s with %j is %s", async (name, content, format) => {
    const failure = readDefinitions([join(directoryWith({ [name]: content }), name)]);
    await expect(failure).rejects.toThrow(new RegExp(`${name} is ${format}.*docs/reference/app-fields.md`, "s"));
  });

  test.each([
    ["stack.yml", shop, true],
    ["stack.json", '{"services": {"web": {"image": "app"}}}', true],
    ["compose.yaml", "id: /web\nservices: x\ncmd: |\n  apiVersion: v1\n  kind: Pod", false],
  ])("whether %s with %j is a Compose file", async (name, content, isCompose) => {
    const [definition] = await readDefinitions([directoryWith({ [name]: content })]);
    expect(definition?.project !== undefined).toBe(isCompose);
  });

  test("named files of one directory are merged, and a directory with two of them is ambiguous", async () => {
    const path = directoryWith({ "base.yaml": shop, "prod.yaml": "services: { web: { scale: $N } }", ".env": "N=3" });
    const definitions = await readDefinitions([join(path, "base.yaml"), join(path, "prod.yaml")]);
    expect(definitions).toMatchObject([{ route: { path: "/v2/groups/shop" }, project: { group: { apps: [{ instances: 3 }] } } }]);
    await expect(readDefinitions([path])).rejects.toThrow("are both Compose files");
  });

  test("a file in another directory is a separate project only if it has a default name", async () => {
    const other = "services: { web: { image: other } }";
    const path = directoryWith({ "compose.yaml": shop, "blog/docker-compose.yml": other, "stages/prod.yaml": other });
    const read = (name: string) => readDefinitions([join(path, "compose.yaml"), join(path, name)]);
    expect((await read("blog/docker-compose.yml")).map(({ project }) => project?.group.id)).toEqual(["/shop", "/blog"]);
    expect(await read("stages/prod.yaml")).toMatchObject([
      { project: { group: { apps: [{ container: { docker: { image: "other" } } }] } } },
    ]);
  });

  test("two projects must not have the same name", async () => {
    const path = directoryWith({ "a/compose.yaml": shop, "b/compose.yaml": shop });
    await expect(readDefinitions([path])).rejects.toThrow("are both the project /shop");
  });
});

describe("the files of a project", () => {
  const scaled = "services: { web: { scale: $N } }";
  const site = { "compose.yaml": shop, "compose.override.yaml": scaled, ".env": "N=2" };
  const job = "id: shop.clean\nrun: { cmd: x }";

  /** Returns the sources of the definitions, and then the notices. */
  async function read(files: Record<string, string>, names: string[], start?: string): Promise<string[]> {
    const path = directoryWith(files);
    const notices = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    onTestFinished(() => notices.mockRestore());
    const options = start === undefined ? {} : { projectDirectory: join(path, start) };
    const definitions = await readDefinitions(
      names.map((name) => join(path, name)),
      options,
    );
    return [...definitions.map(({ file }) => file), ...notices.mock.calls.map(([line]) => String(line))].map((line) =>
      line.replaceAll(`${path}/`, ""),
    );
  }

  test.each<[Record<string, string>, string, unknown[]]>([
    [{ "a/b/.env": "N=1" }, "a/b", ["compose.yaml + compose.override.yaml"]],
    [{ "compose.override.yaml": "# later" }, ".", ["compose.yaml + compose.override.yaml"]],
    [
      { "docker-compose.yml": "" },
      ".",
      ["compose.yaml + compose.override.yaml", expect.stringMatching(/^docker-compose.yml is not read/)],
    ],
    [
      { ".env": "COMPOSE_PATH_SEPARATOR=,\nCOMPOSE_FILE=compose.yaml,a/compose.yaml", "a/compose.yaml": shop },
      ".",
      ["compose.yaml + a/compose.yaml"],
    ],
  ])("without a name, with %j from %s", async (files, start, expected) => {
    expect(await read({ ...site, ...files }, [], start)).toEqual(expected);
  });

  test("an override beside a named file is reported", async () => {
    expect(await read(site, ["compose.yaml"])).toEqual([
      "compose.yaml",
      expect.stringMatching(/^compose.override.yaml is not read/),
    ]);
  });

  test("the directory of a project contributes its definitions, but not the files of its programs", async () => {
    const others = { "package.json": "{}", "a/prometheus.yml": "global: {}", "a/flow.json": '{"id":"a","nodes":[{"args":1}]}' };
    expect(await read({ ...site, ...others, "jobs/clean.yaml": job, "example/compose.yaml": shop }, ["."])).toEqual([
      "jobs/clean.yaml",
      "compose.yaml + compose.override.yaml",
      expect.stringContaining("If example/compose.yaml or another file"),
    ]);
  });

  test("a directory with only projects contributes all of them", async () => {
    const files = { "compose.yaml": shop, "blog/compose.yaml": shop.replace("shop", "blog") };
    expect(await read(files, ["."])).toEqual(["compose.yaml", "blog/compose.yaml"]);
  });

  test("--env-file overrides COMPOSE_ENV_FILES, which replaces .env", async () => {
    const path = directoryWith({ ...site, a: "N=3", b: "N=${N}4" });
    const instances = async (options: ProjectOptions) =>
      (await readDefinitions([path], options))[0]?.project?.group.apps[0]?.["instances"];
    vi.stubEnv("COMPOSE_ENV_FILES", `${path}/a,${path}/b`);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect([await instances({}), await instances({ envFile: [`${path}/a`] })]).toEqual([34, 3]);
    await expect(instances({ envFile: [`${path}/c`] })).rejects.toThrow("--env-file: cannot read");
  });

  test("an option for projects is not ignored for other definitions", async () => {
    await expect(readDefinitions([directoryWith({ "a.yaml": job })], { group: "a" })).rejects.toThrow("--group applies only to");
  });
});
