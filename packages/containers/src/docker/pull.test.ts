import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { registrySecretValue } from "@mesolite/base";
import { expect, onTestFinished, test } from "vitest";
import { accessKey, ecrHost, startMockEcr } from "../../../../tests/support/mock-ecr.ts";
import { Engine } from "./engine.ts";
import { parseImageName } from "./image-name.ts";
import { ImagePuller } from "./pull.ts";
import { parsePullConfig } from "./sandbox-config.ts";

test("an access key pulls from ECR after every earlier password has expired, and never reaches the registry", async () => {
  const { passwords } = await startMockEcr();
  const directory = mkdtempSync(join(tmpdir(), "mesolite-pull-"));
  const logins: string[] = [];
  const engine = createServer(({ url, headers }, response) => {
    if (url === "/version") return void response.end("{}");
    logins.push(Buffer.from(String(headers["x-registry-auth"]), "base64").toString());
    const { username, password } = JSON.parse(logins.at(-1)!);
    response.end(JSON.stringify(username === "AWS" && passwords.has(password) ? { status: "done" } : { error: "denied" }));
  });
  await once(engine.listen(join(directory, "socket")), "listening");
  onTestFinished(() => {
    engine.close().closeAllConnections();
    rmSync(directory, { recursive: true });
  });
  const puller = new ImagePuller(new Engine(join(directory, "socket")), () => ({}));
  const pull = ({ username, password } = accessKey) =>
    puller.pull(parseImageName(`${ecrHost}/web:1`), parsePullConfig(registrySecretValue(ecrHost, username, password))!);

  expect(await pull()).toMatchObject({ ok: true });
  const issued = { username: "AWS", password: [...passwords][0]! };
  expect(await pull(issued)).toMatchObject({ ok: true });
  passwords.clear();
  expect(await pull(issued)).toMatchObject({ error: expect.stringMatching(/denied; .*12 hours.*access key/) });
  expect(await pull()).toMatchObject({ ok: true });
  expect(await pull({ ...accessKey, password: "wrong" })).toMatchObject({ error: expect.stringContaining("does not match") });
  expect(logins.join()).not.toContain(accessKey.password);
});
