/** The commands run in real Git checkouts, against Marathon's core. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { cluster } from "../../marathon/test/cluster.ts";
import { apply } from "../src/apply/apply.ts";
import { diff } from "../src/diff/diff.ts";
import { rollBack } from "../src/rollout/rollout.ts";
import { repositories } from "./repositories.ts";
import { serve } from "./serve.ts";

const web = (environment: string): string => `services: { web: { image: web, environment: { ${environment} } } }`;
const site = {
  "compose.yaml": `name: shop
services:
  web: { image: web, env_file: code.env, environment: { STAGE: base, KEY: "\${KEY:-none}" } }
  tool: { image: tool, profiles: [tools] }`,
  "code.env": "CODE=0",
  "compose.override.yaml": web("STAGE: laptop"),
  "compose.production.yaml": web("STAGE: production"),
  "live.env": "KEY=live",
  "deploy/compose.yaml": web("STAGE: deploy"),
};
const production = ["compose.yaml", "compose.production.yaml"];

async function setUp() {
  const c = cluster(2);
  const hooks = { beforeCommit: () => {} };
  const marathon = await serve((request, response) => {
    void text(request).then((body) => {
      const { method = "", url = "" } = request;
      if (url.startsWith("/v2/images::inspect")) return response.end('{"state":"found","image":{"volumes":[]}}');
      if (!/^\/v2\/(info|apps|groups|releases|volumes|deployments|services|projects)/.test(url))
        return response.writeHead(404).end("{}");
      if (url.includes("enforce") && !url.includes("dryRun")) hooks.beforeCommit();
      const reply = c.http(method, decodeURIComponent(url), body || undefined);
      return response.writeHead(reply.status).end(reply.text);
    });
  });
  const [before, printed] = [process.cwd(), [] as string[]];
  const { root, sh } = repositories(site);
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, "write").mockImplementation((chunk) => printed.push(String(chunk)) > 0);
  onTestFinished(() => {
    vi.restoreAllMocks();
    process.chdir(before);
  });
  const options = { wait: false, master: "", marathon, yes: true as const };
  /** @returns "applied", or the refusal */
  async function run(directory: string, files: readonly string[] = [], flags: object = {}): Promise<string> {
    process.chdir(join(root, directory));
    const result = await apply(files, { ...options, ...flags }).then(
      () => "applied",
      ({ message }: Error) => message,
    );
    c.advance(30_000);
    return result;
  }
  const env = () => c.marathon.state.root.apps.get("/shop/web")?.env;
  return { c, root, sh, hooks, options, printed, run, env, record: () => c.http("GET", "/v2/projects/shop").json };
}

describe("the files of a project", () => {
  test("are used by a command that names none, from another checkout and after a failover", async () => {
    const { c, sh, run, env, record, options, printed } = await setUp();
    await run("ann", production, { envFile: ["live.env"], profile: ["tools"] });
    c.restart();
    sh("bob", "mkdir src; echo KEY=development > .env; save code.env CODE=1");
    expect(await run("bob/src")).toBe("applied");
    expect(env()).toEqual({ STAGE: "production", KEY: "live", CODE: "1" });
    expect(record().sources).toEqual({ directory: "", files: production, profiles: ["tools"], envFiles: ["live.env"] });
    expect(printed.join("")).toContain(
      "Using the recorded files of /shop: ../compose.yaml, ../compose.production.yaml, ../live.env",
    );
    expect([await diff([], { ...options }), await diff([".."], { ...options })]).toEqual([0, 0]);
    expect(await run("bob", [], { projectName: "copy" })).toBe("applied");
    expect(c.marathon.state.root.apps.get("/copy/web")?.env).toMatchObject({ STAGE: "laptop" });
  });

  test.each([
    ["in Git", "true"],
    ["outside Git", "rm -rf .git"],
    ["in Git, without default files", "git rm -q compose.yaml"],
    ["outside Git, without default files", "rm -rf .git compose.yaml"],
  ])("are found in a subdirectory %s", async (_, script) => {
    const { sh, run, env } = await setUp();
    for (const clone of ["ann", "bob"]) sh(clone, script);
    await run("ann", ["deploy/compose.yaml"], { projectName: "shop" });
    for (const directory of ["bob", "bob/deploy"]) expect(await run(directory, [], { projectName: "shop" })).toBe("applied");
    expect(env()).toEqual({ STAGE: "deploy" });
  });

  test.each<[string, string, string[], object]>([
    ["Compose files: recorded compose.yaml + compose.production.yaml, now compose.yaml.", "true", ["compose.yaml"], {}],
    ["now compose.production.yaml + compose.yaml.", "true", production.toReversed(), {}],
    ["now compose.yaml.", "rm compose.production.yaml", [], {}],
    ["now compose.yaml.", "echo COMPOSE_FILE=compose.yaml > .env", [], {}],
    ["Profiles: recorded none, now tools.", "true", [], { profile: ["tools"] }],
    ["Profiles: recorded none, now tools.", "echo COMPOSE_PROFILES=tools > .env", [], {}],
    ["Env files: recorded none, now live.env.", "true", [], { envFile: ["live.env"] }],
    ["Directory: recorded ., now deploy.", "true", ["deploy/compose.yaml"], { projectName: "shop" }],
  ])("change only with consent: %s (%s)", async (difference, script, files, flags) => {
    const { sh, run, record } = await setUp();
    await run("ann", production);
    const recorded = record();
    sh("bob", script);
    expect(await run("bob", files, { ...flags, force: true, acceptDataLoss: true, removeOrphans: true })).toContain(difference);
    expect(record()).toEqual(recorded);
    expect(await run("bob", files, { ...flags, acceptOtherFiles: true })).toBe("applied");
    expect(record().sources).not.toEqual(recorded.sources);
    expect(await run("bob", [], { projectName: "shop" })).toBe("applied");
  });

  test("are the same under another spelling, and with or without .env", async () => {
    const { sh, run, env } = await setUp();
    await run("ann", production, { envFile: ["/dev/null"] });
    sh("bob", "touch .env; mv compose.production.yaml docker-compose.production.yml");
    expect([await run("bob"), await run("bob", [], { envFile: [".env"] }), await run("ann")]).toEqual(Array(3).fill("applied"));
    expect(env()).toMatchObject({ STAGE: "production" });
  });

  test("must be named again if they are outside the checkout", async () => {
    const { root, sh, run } = await setUp();
    sh(".", "echo KEY=live | tee first second");
    await run("ann", production, { envFile: [join(root, "first")] });
    expect(await run("bob", [], { envFile: [join(root, "second")] })).toBe("applied");
    expect(await run("bob")).toContain("Env files: recorded (outside the checkout), now none.");
  });

  test("keep the name that has selected them", async () => {
    const { c, sh, run } = await setUp();
    sh("ann", "echo '\nname: other' >> compose.production.yaml");
    await run("ann", production, { projectName: "shop" });
    expect(await run("ann")).toBe("applied");
    expect([...c.marathon.state.root.apps.keys()]).toEqual(["/shop/web"]);
  });

  test("and its commit follow a rollback", async () => {
    const { sh, run, record, options } = await setUp();
    await run("ann", production);
    const { sources, revision } = record();
    sh("bob", "save code.env CODE=1");
    await run("bob", ["compose.yaml"], { acceptOtherFiles: true });
    await rollBack("/shop", options);
    expect(record()).toMatchObject({ sources, revision });
  });

  test("outlive the services while the project has data, and an older commit can create it again", async () => {
    const { c, sh, run, env } = await setUp();
    const data = "volumes: [data:/data] } }\nvolumes: { data: {} }";
    for (const clone of ["ann", "bob"])
      sh(clone, `echo 'services: { web: { environment: { STAGE: production }, ${data}' > compose.production.yaml`);
    sh("ann", "save code.env CODE=1");
    expect(await run("ann", production)).toBe("applied");
    expect(c.http("DELETE", "/v2/groups/shop?force=true").status).toBe(200);
    c.restart();
    expect(await run("bob", ["compose.yaml"])).toContain("is released with other files");
    expect(await run("bob")).toBe("applied");
    expect(env()).toMatchObject({ STAGE: "production" });
  });

  test("are those of the source of its data or images, for a new project that names none", async () => {
    const { c, sh, run, printed } = await setUp();
    const sourcesOf = (name: string) => c.http("GET", `/v2/projects/${name}`).json.sources;
    const copy = (projectName: string, files: string[] = []) => run("bob", files, { projectName, imagesFrom: "shop" });
    await run("ann", production, { envFile: ["live.env"], profile: ["tools"] });
    expect(await run("bob", [], { projectName: "new", dataFrom: "shop" })).toMatch(
      /^compose.yaml \+ compose.production.yaml: \/shop has no backup/,
    );
    expect(await copy("new")).toBe("applied");
    expect(sourcesOf("new")).toEqual({ directory: "", files: production, profiles: ["tools"], envFiles: [] });
    expect(printed.join("")).toContain("/new is new, so it gets the files of /shop: compose.yaml, compose.production.yaml");

    await copy("named", ["compose.yaml"]);
    expect(await copy("named")).toBe("applied");
    expect(sourcesOf("named")).toMatchObject({ files: ["compose.yaml"], profiles: [] });

    sh("bob", "rm compose.production.yaml");
    expect(await copy("incomplete")).toContain("/shop is released with compose.production.yaml, which is missing");
    expect(sourcesOf("incomplete")).toBeUndefined();
  });

  test("are needed", async () => {
    const { run } = await setUp();
    await run("ann");
    expect(await run(".", [], { projectName: "shop" })).toContain("There is no Compose file in");
  });
});

describe("the deployed commit", () => {
  const outdated = /\/shop is at the commit \w{8} of \w+, which this checkout lacks.*--accept-outdated-checkout/;
  const pushed = "save code.env CODE=1; git push -q";
  const topic = "git checkout -qb topic; save other 1; save code.env CODE=1; git push -qu origin topic";
  const later = "save a 1; save code.env CODE=2; git push -q";
  const ci = (branch = "main"): string => `git clone -q --depth 1 -b ${branch} "$(git remote get-url origin)" ../ci`;
  const squash = "git checkout -q main; save b 1; git merge -q --squash topic; git commit -qm squash; git push -q origin :topic";

  // Ann releases after the first script, and runs the second. Then the checkout is applied.
  test.each([
    ["more commits than a request lists", pushed, "for i in $(seq 101); do git commit -qm $i --allow-empty; done", "ann"],
    ["an amended commit", "save code.env CODE=1", "echo CODE=2 > code.env; git commit -qam again --amend", "ann"],
    ["a commit that was made again", "save code.env CODE=1", "git reset -q HEAD~; save code.env CODE=2", "ann"],
    ["a rebase onto a conflict", topic, "git checkout -q main; save code.env CODE=3; git rebase -q -X ours main topic", "ann"],
    ["a squash, and later changes", topic, `${squash}; ${later}; git -C ../bob pull -q`, "bob"],
    ["a rebased merge", topic, `git checkout -q main; save b 1; git cherry-pick main..topic; ${later}; ${ci()}`, "ci"],
    ["a squash in a shallow clone", topic, `${squash}; ${later}; ${ci()}`, "ci"],
    ["a shallow clone", pushed, `${later}; ${ci()}`, "ci"],
    ["a shallow clone that is no longer the newest", pushed, `${later}; ${ci()}; save c 1; git push -q`, "ci"],
    ["a shallow clone of the child, offline", pushed, `save a 1; git push -q; ${ci()}; rm -rf ../origin.git`, "ci"],
    ["a forced push", topic, `echo CODE=2 > code.env; git commit -qam again --amend; git push -qf; ${ci("topic")}`, "ci"],
  ])("is found after %s", async (_, before, after, checkout) => {
    const { sh, run, record } = await setUp();
    sh("ann", before);
    await run("ann");
    sh("ann", after);
    const state = "git status --porcelain; git for-each-ref";
    const unchanged = sh(checkout, state);
    expect(await run(checkout)).toBe("applied");
    expect([record().revision.commit, sh(checkout, state)]).toEqual([sh(checkout, "git rev-parse HEAD"), unchanged]);
  });

  test.each([
    ["is behind", pushed, "true", "bob"],
    ["is behind a commit that has changed no service", "save notes 1; git push -q", "true", "bob"],
    ["has a commit of its own", pushed, "cd ../bob; save a 1", "bob"],
    ["is the newest of origin, which lacks it", "save code.env CODE=1", "cd ../bob; save a 1; git push -q", "bob"],
    ["is another branch", `git branch old; ${pushed}`, "git checkout -q old; save a 1", "ann"],
    ["was reset", pushed, "git reset -q --hard HEAD~", "ann"],
    ["was reset to another branch", `git branch old; ${pushed}`, "git checkout -q old; save a 1; git checkout -qB main", "ann"],
    ["has only a part of it", topic, "git checkout -q main; git cherry-pick topic~", "ann"],
    ["is an older shallow clone", `${ci()}; ${pushed}`, "true", "ci"],
    ["is an older shallow clone, offline", `${ci()}; ${pushed}`, "rm -rf ../origin.git", "ci"],
  ])("is missed by a checkout that %s", async (_, before, after, checkout) => {
    const { sh, run, record } = await setUp();
    await run("bob");
    sh("ann", before);
    await run("ann");
    const recorded = record();
    sh("ann", after);
    expect(await run(checkout, [], { force: true })).toMatch(outdated);
    expect(record()).toEqual(recorded);
    expect(await run(checkout, [], { acceptOutdatedCheckout: true })).toBe("applied");
    expect(await run(checkout)).toBe("applied");
  });

  test("is missed by files outside Git", async () => {
    const { root, run } = await setUp();
    await run("ann");
    rmSync(join(root, "bob/.git"), { recursive: true });
    expect(await run("bob")).toContain("Git finds no commit for these files");
  });

  test.each([
    ["HEAD~3", "applied"],
    ["HEAD", expect.stringMatching(outdated)],
  ])("is checked again if a release of %s comes between the plan and the request", async (name, expected) => {
    const { c, sh, run, hooks, record } = await setUp();
    await run("ann");
    const commit = sh("ann", `save a 0; ${pushed}; save b 1; git push -q; ${ci()}; save c 1; git push -q; git rev-parse ${name}`);
    const revision = { ...record().revision, commit };
    hooks.beforeCommit = () => c.marathon.state.projects.update({ persist() {} }, "/shop", { revision });
    expect(await run("ci")).toEqual(expected);
  });
});
