import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import type { AppVolume, Volume } from "@mesolite/api";
import { ok, readUploadIndex } from "@mesolite/base";
import { type ComposeInput, convertCompose, type DeployedApp, problemLine } from "@mesolite/compose";
import { expect, onTestFinished, test } from "vitest";
import { filesVolumesIn, withHashedFiles } from "./defined-files.ts";
import { archiveOf, diskFiles } from "./disk-files.ts";
import { changeLines, pathsReport } from "./paths-report.ts";

type Files = Readonly<Record<string, string>>;

function checkout(files: Files, mode = 0o644): string {
  const root = fs.mkdtempSync(`${tmpdir()}/files-`);
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(`${root}/${path}`), { recursive: true, mode: 0o755 });
    fs.writeFileSync(`${root}/${path}`, text);
    fs.chmodSync(`${root}/${path}`, mode);
  }
  return root;
}

function ownedBy(uid: number | undefined): typeof diskFiles {
  return { ...diskFiles, ownerOf: () => uid };
}

/** Converts a project in a new directory. A list stands for the volumes of a service. */
function convert(
  services: Record<string, object>,
  files: Files,
  { top, mode, ...input }: Partial<ComposeInput> & { top?: object; mode?: number } = {},
) {
  const root = checkout(files, mode);
  const entries = Object.entries(services).map(([name, one]) => [
    name,
    { image: "box", ...(Array.isArray(one) ? { volumes: one } : one) },
  ]);
  const text = JSON.stringify({ name: "shop", services: Object.fromEntries(entries), ...top }).replaceAll("ROOT", root);
  const texts: Files = { ...files, "compose.yaml": text };
  const { project, problems } = convertCompose({
    files: [{ file: "compose.yaml", text }],
    workingDirectory: root,
    environment: { PWD: root, HOME: `${root}/home` },
    readFile: (path) => (texts[path] === undefined ? undefined : ok(Buffer.from(texts[path]))),
    network: {},
    localFiles: ownedBy(undefined),
    ...input,
  });
  const apps = (project?.group.apps ?? []) as unknown as DeployedApp[];
  const mounts = apps.flatMap(({ container }) => container?.volumes ?? []);
  const paths = project?.paths ?? [];
  const deployed = (status?: Volume["files"]): Pick<ComposeInput, "cluster"> => {
    const volumes = paths.flatMap(({ volume }) => (volume ? ({ name: volume, state: "in-use", files: status } as Volume) : []));
    return { cluster: { apps: new Map(apps.map((app) => [app.id, app])), volumes, images: new Map() } };
  };
  return { apps, mounts, paths, deployed, lines: mounts.map(lineOf), problems: problems.map(problemLine).join("\n") };
}

function lineOf({ containerPath, mode, named, files, hostPath, secret }: AppVolume): string {
  return [containerPath, mode, named?.name.replace(/-\w+$/, ""), named?.subPath, files?.source, (hostPath ?? secret) && "other"]
    .filter(Boolean)
    .join(" ");
}

const web = ["./conf:/conf:ro,z", "./data:/data", "./site:/site:cached", "./Caddyfile:/c"];
const files = { "conf/a": "1", "data/.gitkeep": "", "site/index": "1", Caddyfile: "1" };

test("separates configuration, data and writable configuration", () => {
  const { lines, problems, mounts } = convert({ web }, files);
  expect(lines).toEqual(["/conf RO ./conf", "/data RW data", "/site RW site ./site", "/c RW Caddyfile Caddyfile ./Caddyfile"]);
  expect(problems).toBe("");
  // Deployed projects depend on these names and hashes.
  expect([mounts[1]?.named?.name, mounts[3]]).toMatchInlineSnapshot(`
    [
      "data-c2bbd0",
      {
        "containerPath": "/c",
        "files": {
          "sha256": "bcd86f93adf3ba8448dca981322657527d9eb98d7b1cd4e7fa46ac0fb0b4e1e1",
          "source": "./Caddyfile",
        },
        "mode": "RW",
        "named": {
          "copyImage": false,
          "name": "Caddyfile-b77d12f",
          "subPath": "Caddyfile",
        },
      },
    ]
  `);
});

test("gives the same result in another checkout, and where paths are missing", () => {
  const first = convert({ web }, files);
  const state = first.deployed({ state: "uploaded" });
  expect(convert({ web }, { ...files, "site/__pycache__/a": "x" }, { ...state, mode: 0o664 }).apps).toEqual(first.apps);
  expect(convert({ web }, { "site/.gitkeep": "" }, state).apps).toEqual(first.apps);
});

test("refreshes a writable path unless it has only data", () => {
  const first = convert({ web }, files);
  const changed = { ...files, "site/index": "2", "data/db": "local" };
  const refreshed = convert({ web }, changed, first.deployed()).mounts;
  expect(refreshed[1]).toEqual(first.mounts[1]);
  expect(refreshed[2]?.files).not.toEqual(first.mounts[2]?.files);
  for (const status of [{ state: "uploaded" }, { state: "written", isBehind: true }] as const)
    expect(convert({ web }, changed, first.deployed({ ...status, path: "app.log" })).mounts[2]).toEqual(refreshed[2]);
  const kept = convert({ web }, changed, first.deployed({ state: "written", path: "index" }));
  expect(kept.apps).toEqual(first.apps);
  expect(kept.paths[2]?.description).toMatch(
    /has written index\nTo replace it: tar -cf - -C .\/site . \| mesolite volumes import/,
  );
});

test("shares a volume with the paths inside it, also when only those are still mounted", () => {
  const first = convert({ a: ["./data:/d"], b: ["./data/in/:/in", "./data/out:/out:ro"] }, {});
  expect(first.lines).toEqual(["/d RW data", "/in RW data in", "/out RO data out"]);
  expect(convert({ b: ["./data/in:/in"] }, { "data/in/x": "local" }, first.deployed()).lines).toEqual(["/in RW data in"]);
});

test("keeps data and covered paths out of the upload of the project's directory", () => {
  const services = { web: { volumes: [".:/app:ro", { type: "tmpfs", target: "/app/tmp" }] }, db: ["./pg:/pg"] };
  const { lines, paths } = convert(services, { main: "1", "pg/base": "1", "tmp/x": "1", ".git/index": "1" });
  expect(lines).toEqual(["/app RO .", "/app/pg RO pg ./pg", "/pg RW pg ./pg"]);
  expect(paths[0]?.upload?.entries.map(({ path }) => path)).toEqual(["", "main"]);
});

test.each([
  [undefined, "/site RW site ./site", /add ":ro"$/],
  ["config", "/site RW ./site", /^$/],
  ["data", "/site RW site", /^$/],
  ["other", undefined, /expected "config" or "data"/],
])("with the override %s", (kind, line, problem) => {
  const { lines, problems } = convert({ web: ["./site:/site"] }, files, { top: { "x-mesolite": { paths: { "site/": kind } } } });
  expect([lines[0], problems]).toEqual([line, expect.stringMatching(problem)]);
});

test("rejects a missing local path that Compose may not create", () => {
  const mount = (source) => ({ type: "bind", source, target: "/a", bind: { create_host_path: false } });
  expect(convert({ web: [mount("./nas")] }, files).problems).toContain("./nas does not exist on this computer");
  expect(convert({ web: [mount("./site")] }, files).problems).not.toContain("does not exist");
});

test("treats only paths from variables as local", () => {
  const services = { web: ["${PWD}/conf:/a:ro", "~/x:/b:ro", "ROOT/site:/c:ro", "bound:/d"] };
  const top = { volumes: { bound: { driver_opts: { type: "none", o: "bind", device: "./data" } } } };
  expect(convert(services, files, { top }).lines).toEqual(["/a RO ./conf", "/b RO ~/x", "/c RO other", "/d RW data"]);
});

test("leaves out a database that the user can read only in part", () => {
  const entries = [
    { path: "", type: "directory", mode: 0o755, uid: 999 },
    { path: "ca.pem", type: "file", mode: 0o644, uid: 999 },
  ] as const;
  const { lines, problems } = convert(
    { db: ["./db:/db"] },
    {},
    { localFiles: { ...diskFiles, list: () => ({ entries, unreadable: "ibdata1" }) } },
  );
  expect([lines, problems]).toEqual([["/db RW db"], expect.stringContaining("cannot read db/ibdata1, so ./db is not uploaded")]);
});

test("uploads configs with their modes", () => {
  const top = { configs: { a: { file: "Caddyfile" }, b: { content: "x" } } };
  const { paths } = convert({ web: { configs: ["a", { source: "b", mode: "0440", uid: "7" }] } }, files, { top, mode: 0o600 });
  expect(paths.map(({ upload }) => upload?.entries)).toMatchObject([[{ mode: 0o644 }], [{ mode: 0o440, uid: 7 }]]);
});

test("shares all volumes with volumes_from, and keeps them afterwards", () => {
  const app = ["/cache", "./data:/data"];
  const first = convert({ app, proxy: { volumes_from: ["app:ro"] } }, {});
  expect(first.lines).toEqual(["/cache RW app-cache", "/data RW data", "/cache RO app-cache", "/data RO data"]);
  expect(first.apps[1]).toMatchObject({ dependencies: ["/shop/app"] });
  expect(convert({ app }, {}, first.deployed()).apps[0]).toEqual(first.apps[0]);
  expect(convert({ a: { volumes_from: ["b"] }, b: { volumes_from: ["a"] } }, {}).problems).toContain("forms a cycle");
});

test("converts driver options, and an external volume that a team may not use", () => {
  const nfs = { driver_opts: { type: "nfs", o: "addr=nas,rw" } };
  const top = { volumes: { nfs, tmp: { driver_opts: { type: "tmpfs" } }, own: { external: true }, ok: { external: true } } };
  const { apps, mounts } = convert({ web: ["nfs:/n", "tmp:/t", "own:/o", "ok:/k"] }, {}, { top, externalVolumes: ["ok%"] });
  expect(mounts).toMatchObject([{ named: { name: "/shop/own" } }, { external: { name: "ok" } }]);
  expect(apps[0]?.container?.docker?.parameters).toEqual([
    { key: "mount", value: expect.stringContaining('volume-opt=type=nfs,"volume-opt=o=addr=nas,rw"') },
    { key: "tmpfs", value: "/t:exec,mode=1777" },
  ]);
});

test("names the changes between two uploads, and notices a file that changes during one", async () => {
  const root = checkout({ a: "1", b: "1", ü: "1" });
  const pack = () => diskFiles.pack(diskFiles.list(root, root, []).entries).entries;
  const before = pack();
  const { entries } = await readUploadIndex([Buffer.concat([...archiveOf(before)]).toString("latin1")]);
  fs.writeFileSync(`${root}/a`, "2");
  fs.chmodSync(`${root}/b`, 0o755);
  fs.renameSync(`${root}/ü`, `${root}/c`);
  expect(changeLines(".", entries, pack())).toEqual(["changed a", "changed b (mode 644 to 755)", "added c", "removed ü"]);
  expect(() => [...archiveOf(before)]).toThrow("another program is changing it");
});

test("hashes the local paths of a plain definition", () => {
  const job = (source: string): string =>
    JSON.stringify({ id: "shop.report", run: { volumes: [{ containerPath: "/c", files: { source } }] } });
  const file = `${checkout(files)}/job.json`;
  expect(filesVolumesIn(JSON.parse(withHashedFiles({ file, text: job("conf") }).text))).toMatchObject([
    { owner: "/shop", files: { sha256: expect.stringMatching(/^[0-9a-f]{64}$/) } },
  ]);
  expect(() => withHashedFiles({ file, text: job("typo") })).toThrow("typo does not exist");
});

test("reports a deployed path only in a full plan, and does not repeat its warning", async () => {
  const services = { web: ["./site:/site"], db: ["./data:/data"] };
  const { paths, problems } = convert(services, files, convert(services, files).deployed());
  const definitions = [{ file: "compose.yaml", text: "{}", paths }];
  expect(await pathsReport(definitions, "")).toContain("\n  ./data  data in the volume /shop/data-");
  expect([await pathsReport(definitions, "", "notable"), problems]).toEqual(["", ""]);
});

test("rejects a very deep path", () => {
  expect(convert({ web: [`./${"a/".repeat(200)}:/a`] }, {}).problems).toContain("100 levels");
});

test("records the owner of each path that exists, and keeps it on another computer", () => {
  const services = { web: [...web, "./missing:/m"] };
  const first = convert(services, files, { localFiles: ownedBy(1000) });
  expect(first.mounts.map((mount) => mount.files?.uid)).toEqual([1000, 1000, 1000, 1000, undefined]);
  for (const { deployed, apps } of [first, convert(services, files)])
    expect(convert(services, files, { ...deployed({ state: "uploaded" }), localFiles: ownedBy(1001) }).apps).toEqual(apps);
});

test("does not suggest replacing data with an empty directory", () => {
  const state = convert({ web }, files).deployed({ state: "written", path: "index" });
  expect(convert({ web }, { "site/.gitkeep": "" }, state).paths[2]?.description).toMatch(/^data in the volume \S+$/);
});

test("warns of an env file in a mounted directory, until it is deployed", () => {
  const [services, local] = [{ web: [".:/app:ro"] }, { main: "1", "api/.env.production": "A=1", ".env.example": "" }];
  const first = convert(services, local);
  expect(first.problems).toContain("the upload includes api/.env.production, which");
  expect(convert(services, local, first.deployed()).problems).toBe("");
});
