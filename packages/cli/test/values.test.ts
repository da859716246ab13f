/** The commands run in directories with real Compose, env and secret files, against Marathon's core. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { decodeBase64 } from "@mesolite/wire";
import { Command } from "commander";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { cluster } from "../../marathon/test/cluster.ts";
import { addEnvCommand } from "../src/secret/env-command.ts";
import { serve } from "./serve.ts";

async function setUp() {
  const c = cluster(2);
  c.seal = { keyId: "k1", encrypt: (value) => value, decrypt: (sealed) => decodeBase64(sealed) };
  const marathon = await serve((request, response) => {
    void text(request).then((body) => {
      const { method = "", url = "" } = request;
      if (url.startsWith("/v2/images::inspect")) return response.end('{"state":"found","image":{"volumes":[]}}');
      if (!/^\/v2\/(info|apps|pods|groups|releases|volumes|deployments|services|projects|variables|secrets)/.test(url))
        return response.writeHead(404).end("{}");
      const reply = c.http(method, decodeURIComponent(url), body || undefined);
      return response.writeHead(reply.status).end(reply.text);
    });
  });
  const [root, start] = [mkdtempSync(join(tmpdir(), "mesolite-values-")), process.cwd()];
  const printed: string[] = [];
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, "write").mockImplementation((chunk, ...rest: unknown[]) => {
      (rest.find((one) => typeof one === "function") as (() => void) | undefined)?.();
      return printed.push(String(chunk)) > 0;
    });
  vi.spyOn(process, "exit").mockReturnValue(undefined as never);
  onTestFinished(() => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    process.chdir(start);
    rmSync(root, { recursive: true });
  });
  /** Changes to a person's directory of the project /shop, and writes or deletes files there. */
  function checkOut(person: string, files: Record<string, string | object | null> = {}) {
    mkdirSync(join(root, person, "shop"), { recursive: true });
    process.chdir(join(root, person, "shop"));
    for (const [name, content] of Object.entries(files))
      if (content === null) rmSync(name);
      else writeFileSync(name, typeof content === "string" ? content : JSON.stringify(content));
  }
  async function env(...words: string[]) {
    const program = new Command();
    addEnvCommand(program);
    await program.parseAsync(["env", ...words, "--marathon", marathon], { from: "user" });
    return printed.splice(0).join("");
  }
  const stored = () =>
    Object.fromEntries(c.http("GET", "/v2/variables/shop?values=true").json.variables.map(({ name, value }) => [name, value]));
  return { c, checkOut, env, stored };
}

const web = (keys: object, more = {}) => ({ "compose.yaml": { services: { web: { image: "web:1", ...keys } }, ...more } });

describe("env import", () => {
  const [file, values] = ['Smtp:Host=mail\nKEY="a$b" # c\n', { "Smtp:Host": "mail", KEY: '"a$b" # c' }];

  test.each([
    ["the project reads it so", { path: "live.env", format: "raw" }, []],
    ["it stands in for a raw .env", { path: ".env", format: "raw" }, []],
    ["the command says so", ".env", ["--raw"]],
  ])("keeps the values of a raw file if %s", async (_, item, options) => {
    const { checkOut, env, stored } = await setUp();
    checkOut("ann", { ...web({ env_file: [item] }), "live.env": file });
    await env("import", "live.env", ...options);
    expect(stored()).toEqual(values);
  });

  test("does not cut a name at its colon", async () => {
    const { checkOut, env, stored } = await setUp();
    checkOut("ann", { ...web({}), ".env": "A=1\nSmtp:Host=mail" });
    expect([await env("import"), stored()]).toEqual([expect.stringMatching(/line 2.*--raw/), {}]);
  });
});
