/** The commands run in directories with real Compose, env and secret files, against Marathon's core. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { decodeBase64, decodeUtf8 } from "@mesolite/wire";
import { Command } from "commander";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { cluster } from "../../marathon/test/cluster.ts";
import { allow, teams } from "../../marathon/test/teams.ts";
import { apply } from "../src/apply/apply.ts";
import { rollBack } from "../src/rollout/rollout.ts";
import { addEnvCommand } from "../src/secret/env-command.ts";
import { serve } from "./serve.ts";

async function setUp() {
  const c = cluster(2);
  const decrypt = (sealed: string, name: string) =>
    decodeBase64(sealed)!
      .toReversed()
      .subarray(name.length + 1);
  c.seal = { ...c.seal!, decrypt };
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
  const options = { wait: false, master: "", marathon, yes: true as const };
  /** @returns "done", or the refusal */
  async function outcomeOf(command: Promise<unknown>) {
    const result = await command.then(
      () => "done",
      ({ message }: Error) => message,
    );
    c.advance(30_000);
    return result;
  }
  function release(person: string, files = {}, flags = {}) {
    checkOut(person, files);
    printed.length = 0;
    return outcomeOf(apply([], { ...options, ...flags }));
  }
  const goBack = (flags = {}) => outcomeOf(rollBack("/shop", { ...options, ...flags }));
  const deployed = (service = "web") => c.marathon.state.root.apps.get(`/shop/${service}`)?.env;
  const key = (name = "shop/key") => decodeUtf8(decrypt(c.marathon.state.secrets.get(name)!.sealed, name));
  /** Release 0.5.0 recorded the checkouts of a project, but no suppliers. */
  function forgetSuppliers() {
    const record = JSON.parse(decodeUtf8(c.store.get("projects/shop")!));
    c.store.set("projects/shop", Buffer.from(JSON.stringify({ ...record, suppliers: undefined, filledFields: undefined })));
    c.restart();
    c.advance(30_000);
  }
  return { c, printed, checkOut, env, stored, release, goBack, deployed, key, forgetSuppliers };
}

const web = (keys: object, more = {}) => ({ "compose.yaml": { services: { web: { image: "web:1", ...keys } }, ...more } });

/** Adds files of the current directory to a repository. */
function track(...files: string[]) {
  for (const words of [
    ["init", "-q"],
    ["add", ...files],
  ])
    execFileSync("git", words);
}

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

describe("stored variables", () => {
  const project = { ...web({ env_file: ".env" }), ".env": "URL=db\nMODE=live" };

  test("merge with .env, which can refer to them", async () => {
    const { env, release, deployed } = await setUp();
    await release("ann", project);
    await env("set", "TOKEN=t1");
    expect([await release("ann"), deployed()]).toEqual(["done", { URL: "db", MODE: "live", TOKEN: "t1" }]);
    expect([await release("ann", { ".env": "URL=$TOKEN@db" }), deployed()]).toEqual(["done", { URL: "t1@db", TOKEN: "t1" }]);
    await release("ann", web({ environment: { A: "$URL" } }));
    expect(deployed()).toEqual({ A: "t1@db" });
  });

  test.each([false, true])("replace .env only when they have all its values (from 0.5.0: %s)", async (isOld) => {
    const { env, checkOut, release, deployed, forgetSuppliers } = await setUp();
    await release("ann", project);
    if (isOld) forgetSuppliers();
    await env("set", "TOKEN=t1");
    expect(await release("ci", web({ env_file: ".env" }))).toContain(".env, which is missing here");
    expect(await release("ann", {}, { envFile: ["/dev/null"] })).toContain(".env, which is missing here");
    checkOut("ann");
    await env("import");
    await env("unset", "MODE");
    expect([await release("ci"), deployed()]).toEqual(["done", { URL: "db", TOKEN: "t1" }]);
  });

  test("override the defaults of a committed .env", async () => {
    const { env, checkOut, release, deployed } = await setUp();
    checkOut("ann", { ...web({ env_file: ".env", environment: { A: "$URL $KEY" } }), ".env": "KEY=dev\nURL=$KEY@db" });
    track(".env");
    await env("set", "KEY=live");
    expect([await release("ann"), deployed()]).toEqual(["done", { KEY: "live", URL: "live@db", A: "live@db live" }]);
  });

  test.each<[object, object]>([
    [{ environment: ["PAY_URL"] }, { PAY_URL: "live" }],
    [{ environment: { A: "$HOOK" } }, { A: "live/hook" }],
    [{ env_file: ".env" }, { HOST: "localhost", PAY_URL: "live", HOOK: "live/hook" }],
  ])("override an untracked .env in %j, and say so once", async (keys, expected) => {
    const { env, checkOut, release, deployed, printed } = await setUp();
    checkOut("ann", web(keys));
    await env("set", "PAY_URL=live");
    for (const person of ["ann", "ann", "bob"]) {
      const files = { ...web(keys), ".env": "HOST=localhost\nPAY_URL=$HOST\nHOOK=$PAY_URL/hook" };
      expect([await release(person, files), deployed()]).toEqual(["done", expected]);
      expect(printed.filter((line) => line.includes(".env"))).toEqual(["/shop has stored values that override .env: PAY_URL\n"]);
    }
  });

  test("override a development .env in a project that was released without one", async () => {
    const { env, checkOut, release, deployed } = await setUp();
    const files = web({ environment: ["PAY_URL"] });
    checkOut("ci", files);
    await env("set", "PAY_URL=live");
    await release("ci");
    const result = await release("ann", { ...files, ".env": "HOST=localhost\nPAY_URL=$HOST" });
    expect([result, deployed()]).toEqual(["done", { PAY_URL: "live" }]);
  });

  test("do not override a file that the command names", async () => {
    const { env, checkOut, release } = await setUp();
    checkOut("ann", { ...web({ environment: ["PAY_URL"] }), "live.env": "PAY_URL=new" });
    await env("set", "PAY_URL=live");
    expect(await release("ann", {}, { envFile: ["live.env"] })).toContain("another stored value for PAY_URL than");
  });

  test("do not change the project that .env has selected", async () => {
    const { c, env, checkOut, release, deployed } = await setUp();
    checkOut("ann", { ...web({}, { name: "$STAGE" }), ".env": "STAGE=shop" });
    await env("set", "STAGE=other");
    expect([await release("ann"), deployed(), c.marathon.state.root.apps.size]).toEqual(["done", {}, 1]);
  });

  test("conflict with a local value only where that would be used", async () => {
    const { env, checkOut, release, deployed } = await setUp();
    checkOut("ann", web({ env_file: ".env", environment: { GREETING: "$LANG $USER" } }));
    const stored = { LANG: "fr", USER: "shop", REGION: "west" };
    await env("set", "LANG=fr", "USER=shop", "REGION=west");
    for (const name of Object.keys(stored)) vi.stubEnv(name, "mine");
    expect([await release("ann"), deployed()]).toEqual(["done", { ...stored, GREETING: "fr shop" }]);
    expect(await release("ann", { ".env": "LANG=de\nDEBUG=1" })).toContain("would change DEBUG in /shop");
    expect([await release("ann", {}, { envFile: ["/dev/null"] }), deployed()]).toEqual([
      "done",
      { ...stored, GREETING: "fr shop" },
    ]);
    expect(await release("ann", { ...web({ command: "$REGION" }), ".env": null })).toContain(
      "another stored value for REGION than",
    );
  });
});

describe("a rollback to a field that the last release lacks", () => {
  const other = { image: "other:1" };
  async function rotated(keys: object, next: object = { web: { image: "web:2" } }) {
    const made = await setUp();
    made.checkOut("ann", { "compose.yaml": { services: { web: { image: "web:1", ...keys }, other } } });
    await made.env("set", "KEY=leaked");
    await made.release("ann");
    await made.env("set", "KEY=fresh");
    expect(await made.release("ann", { "compose.yaml": { services: { ...next, other } } })).toBe("done");
    return made;
  }

  test.each<[object, object | undefined, object]>([
    [{ environment: { A: "${KEY}" } }, undefined, { A: "fresh" }],
    [{ environment: ["KEY"] }, {}, { KEY: "fresh" }],
    [{ environment: { A: "${KEY}" } }, { web: { image: "web:2", environment: { A: "none" } } }, { A: "fresh" }],
    [{ env_file: ".env" }, undefined, { KEY: "fresh" }],
    [{ env_file: ".env" }, {}, { KEY: "fresh" }],
  ])("has the current value in %j after %j", async (keys, next, expected) => {
    const { goBack, deployed } = await rotated(keys, next);
    expect([await goBack(), deployed()]).toEqual(["done", expected]);
  });

  test("leaves out a deleted variable", async () => {
    const { env, goBack, deployed } = await rotated({ env_file: ".env" });
    await env("unset", "KEY");
    expect([await goBack(), deployed()]).toEqual(["done", {}]);
  });

  test("needs consent if the value is only a part of the field", async () => {
    const { goBack, deployed } = await rotated({ environment: { URL: "$KEY@db" } });
    expect(await goBack()).toContain("would return to an earlier value of KEY");
    expect([await goBack({ acceptOtherValues: true }), deployed()]).toEqual(["done", { URL: "leaked@db" }]);
  });

  test("leaves a field alone that the variable no longer filled", async () => {
    const literal = (A: string) => ({ web: { image: "web:1", environment: { A } } });
    const { env, release, goBack, deployed } = await rotated({ environment: { A: "${KEY}" } }, literal("one"));
    await env("set", "KEY=third");
    await release("ann", { "compose.yaml": { services: { ...literal("two"), other } } });
    expect([await goBack(), deployed()]).toEqual(["done", { A: "one" }]);
  });
});

describe("a secret", () => {
  const project = (key: string) => ({ ...web({ secrets: ["key"] }, { secrets: { key: { file: "key" } } }), key });

  test.each([false, true])("is replaced only by a checkout that has had its value (from 0.5.0: %s)", async (isOld) => {
    const { c, release, key, printed, forgetSuppliers } = await setUp();
    await release("ann", project("live"));
    if (isOld) forgetSuppliers();
    expect([await release("bob", project("development")), key()]).toEqual(["done", "live"]);
    expect(printed.join("")).toMatch(/NOT USED.*--accept-other-values/s);
    expect([await release("ann", { key: "second" }), key()]).toEqual(["done", "second"]);
    await release("bob", { key: "second" });
    c.restart();
    expect([await release("bob", { key: "third" }), key()]).toEqual(["done", "third"]);
    expect([await release("ann", { key: "mine" }), key()]).toEqual(["done", "third"]);
    expect([await release("ann", {}, { acceptOtherValues: true }), key()]).toEqual(["done", "mine"]);
    expect(c.http("GET", "/v2/projects/shop").json).not.toHaveProperty("suppliers");
  });

  test("follows a token to each new directory", async () => {
    const { c, release, key } = await setUp();
    c.principal = "token/ci";
    for (const job of ["one", "two"]) await release(job, project(job));
    c.principal = "token/other";
    expect([await release("two", { key: "three" }), key()]).toEqual(["done", "two"]);
  });

  test("follows the repository, unless it came from elsewhere", async () => {
    const { c, checkOut, release, key } = await setUp();
    async function releaseTracked(person: string, value: string) {
      checkOut(person, project(value));
      track("key");
      await release(person);
      return key();
    }
    expect([await releaseTracked("ann", "one"), await releaseTracked("bob", "two")]).toEqual(["one", "two"]);
    expect([await release("ann", { key: "edited" }), key()]).toEqual(["done", "two"]);
    c.http("PUT", "/v2/secrets/shop/key", { value: "live" });
    expect(await releaseTracked("eve", "three")).toBe("live");
  });

  test("that another user has set is not replaced by its first supplier", async () => {
    const { c, release, key } = await setUp();
    c.principal = "ann";
    await release("ann", project("placeholder"));
    c.principal = "bob";
    c.http("PUT", "/v2/secrets/shop/key", { value: "live" });
    c.principal = "ann";
    expect([await release("ann", { key: "development" }), key()]).toEqual(["done", "live"]);
  });

  test("from a variable follows the stored one, but not a colleague's .env", async () => {
    const { env, release, key } = await setUp();
    const files = web({ secrets: ["key"] }, { secrets: { key: { environment: "KEY" } } });
    await release("ann", { ...files, ".env": "KEY=live" });
    expect([await release("bob", { ...files, ".env": "KEY=development" }), key()]).toEqual(["done", "live"]);
    await env("set", "KEY=stored");
    expect([await release("bob"), key()]).toEqual(["done", "stored"]);
  });

  test.each([{ file: "key" }, { environment: "KEY" }])("keeps its value in a checkout that lacks its %j", async (source) => {
    const { c, release, key, printed } = await setUp();
    const files = web({ secrets: ["key"] }, { secrets: { key: source } });
    expect(await release("ci", files)).toMatch(/key (does not exist|is not set).*"mesolite secret set shop\/key"/i);
    await release("ann", { ...files, key: "live", ".env": "KEY=live" });
    const before = c.marathon.state.root.apps.get("/shop/web");
    expect([await release("ci"), key()]).toEqual(["done", "live"]);
    expect(printed.filter((line) => line.includes("shop/key"))).toEqual([expect.stringContaining("keeps its stored value")]);
    expect(c.marathon.state.root.apps.get("/shop/web")).toEqual(before);
    expect(await release("ci", {}, { projectName: "shop-staging" })).toContain("mesolite secret set shop-staging/key");
  });

  describe("whose file another project shares", () => {
    const staging = { projectName: "shop-staging" };

    test("does not take the value of that project", async () => {
      const { release, key, printed } = await setUp();
      await release("ann", project("live"));
      for (const value of ["test", "second-test"]) {
        await release("ann", { key: value }, staging);
        expect([await release("ann"), key(), key("shop-staging/key")]).toEqual(["done", "live", value]);
        expect(printed.join("")).toMatch(/NOT USED.*shop-staging\/key.*--accept-other-values/s);
      }
      await release("ann", { key: "rotated" });
      await release("ann", {}, staging);
      expect([key(), key("shop-staging/key")]).toEqual(["rotated", "second-test"]);
      await release("ann", {}, { ...staging, acceptOtherValues: true });
      expect(key("shop-staging/key")).toBe("rotated");
    });

    test("is rotated in both if both had the same value", async () => {
      const { release, key } = await setUp();
      await release("ann", project("one"));
      await release("ann", {}, staging);
      await release("ann", { key: "two" }, staging);
      await release("ann", {}, { projectName: "shop-pr-1" });
      expect([await release("ann"), key(), key("shop-staging/key")]).toEqual(["done", "two", "two"]);
    });

    test("follows the repository", async () => {
      const { checkOut, release, key } = await setUp();
      await release("ann", project("one"));
      checkOut("ann", { key: "two" });
      track("key");
      await release("ann", {}, staging);
      expect([await release("ann"), key()]).toEqual(["done", "two"]);
    });

    test("is not compared with a secret that the user may not change", async () => {
      const { c, release, key } = await setUp();
      c.principal = "ann";
      await release("ann", project("one"));
      await release("ann", { key: "two" }, staging);
      const rules = [allow("ann", "/shop", "/shop/%")];
      const { acls } = teams({ view_apps: [allow("ann", "/", "/%")], update_apps: rules }).c.marathon.state.config;
      Object.assign(c.marathon.state.config, { acls });
      expect([await release("ann"), key()]).toEqual(["done", "two"]);
    });

    test("is not compared with a value from another checkout", async () => {
      const { release, key } = await setUp();
      await release("ann", project("one"));
      await release("bob", project("two"), staging);
      expect([await release("ann", { key: "two" }), key()]).toEqual(["done", "two"]);
    });
  });
});

describe("a colleague's env file", () => {
  const live = "URL=live\nDSN=sentry";

  test.each<[object, string, string, boolean?]>([
    [{ environment: ["URL"] }, "URL=localhost", "URL"],
    [{ environment: ["URL"] }, "URL=localhost", "URL", true],
    [{ image: "web:${DSN}" }, "DSN=dev", "DSN"],
    [{ env_file: ".env" }, `${live}\nDEBUG=1`, "DEBUG"],
    [{ env_file: ".env" }, `${live}\nDEBUG=1`, "DEBUG", true],
    [{ env_file: ".env" }, "URL=live", "DSN"],
  ])("does not change %j with %j", async (keys, own, name, isOld) => {
    const { c, release, forgetSuppliers } = await setUp();
    await release("ann", { ...web(keys), ".env": live });
    if (isOld) forgetSuppliers();
    const before = c.marathon.state.root;
    expect(await release("bob", { ...web(keys), ".env": own })).toContain(`would change ${name} in /shop`);
    expect(c.marathon.state.root).toBe(before);
    expect(await release("bob", {}, { acceptOtherValues: true })).toBe("done");
    expect(await release("ann")).toContain(`would change ${name} in /shop`);
  });

  test("changes the values after it has had them", async () => {
    const { release, deployed } = await setUp();
    for (const person of ["ann", "bob"])
      expect(await release(person, { ...web({ env_file: ".env" }), ".env": live })).toBe("done");
    expect([await release("bob", { ".env": "URL=moved" }), deployed()]).toEqual(["done", { URL: "moved" }]);
  });

  test("adds nothing to the stored variables, even after a release without it", async () => {
    const { env, checkOut, release } = await setUp();
    checkOut("ann", web({ env_file: ".env" }));
    await env("set", "URL=live");
    for (const person of ["ann", "bob"]) expect(await release(person, web({ env_file: ".env" }))).toBe("done");
    expect(await release("bob", { ".env": "DEBUG=1" })).toContain("would change DEBUG in /shop");
  });

  test("is no conflict if it is in the repository, and neither is the shell", async () => {
    const { checkOut, release, deployed } = await setUp();
    for (const person of ["ann", "bob"]) {
      checkOut(person, { ...web({ environment: ["URL", "TAG"] }), ".env": `URL=${person}` });
      track(".env");
      vi.stubEnv("TAG", person);
      expect([await release(person), deployed()]).toEqual(["done", { URL: person, TAG: person }]);
    }
    expect(await release("bob", { ".env": "URL=live" }, { acceptOtherValues: true })).toBe("done");
    expect(await release("ann")).toContain("would change URL in /shop");
  });
});
