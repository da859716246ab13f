import type { AppVolume } from "@mesolite/api";
import { ok } from "@mesolite/base";
import { expect, test } from "vitest";
import { convertCompose, type DeployedApp, problemLine } from "./index.ts";

const ofAnn = { mode: 0o600, uid: 1000, gid: 1000, followsUser: true };
const ofBob = { mode: 0o664, uid: 1001, gid: 1001, followsUser: true };

function convert(options: object, local: AppVolume["secretFile"], deployed?: DeployedApp) {
  const services = { web: { image: "box", secrets: [{ source: "key", ...options }] } };
  const secrets = { key: { file: "key.txt" }, token: { external: true } };
  const { project, problems } = convertCompose({
    files: [{ file: "compose.yaml", text: JSON.stringify({ name: "shop", services, secrets }) }],
    workingDirectory: "/src",
    environment: {},
    readFile: (path) => (path === "key.txt" ? ok(Buffer.from("abc")) : undefined),
    statSecret: local && ((path) => (path === "/src/key.txt" ? local : undefined)),
    cluster: { apps: new Map(deployed ? [[deployed.id, deployed]] : []), volumes: [], images: new Map() },
  });
  const app = project!.group.apps[0] as unknown as DeployedApp;
  return { app, file: app.container?.volumes?.[0]?.secretFile, problems: problems.map(problemLine).join("\n") };
}

test.each([
  [{}, ofAnn],
  [
    { mode: "0440", uid: "70", gid: "71" },
    { mode: 0o440, uid: 70, gid: 71, followsUser: false },
  ],
  [{ source: "token" }, { mode: 0o444, uid: 0, gid: 0, followsUser: true }],
])("a secret with %j gets its mode and owner, and another checkout changes nothing", (options, expected) => {
  const { app, file, problems } = convert(options, ofAnn);
  expect([file, problems]).toEqual([expected, ""]);
  expect(convert(options, ofBob, app).app).toEqual(app);
});

test("only the Compose file changes a deployed mode", () => {
  const { app } = convert({}, ofBob);
  expect(convert({}, ofAnn, app).problems).toContain("keeps its deployed mode 0664");
  expect(convert({ mode: "0400" }, ofAnn, app).file).toEqual({ ...ofBob, mode: 0o400 });
});

test("a secret that is deployed without a mode gets that of the local file", () => {
  expect(convert({}, ofAnn, convert({}, undefined).app)).toMatchObject({ file: ofAnn, problems: "" });
});
