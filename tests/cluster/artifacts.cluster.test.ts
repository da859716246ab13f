// @module-tag slow
// Uploads a file to Marathon and runs an app that fetches it.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

const scratch = scratchDir("artifacts");
const dir = `${scratch.path}/var`;
let up: Program;
let marathon = "";
let masterAddress = "";

beforeAll(async () => {
  const [master = 0, agent = 0, port = 0] = await freePorts(3);
  marathon = `http://127.0.0.1:${port}`;
  masterAddress = `127.0.0.1:${master}`;
  const ports = ["--master-port", `${master}`, "--agent-port", `${agent}`, "--marathon-port", `${port}`];
  up = start("mesolite", ["up", "--dir", dir, ...ports, `--artifact_store=${scratch.path}/store`, "--fetcher_cache_size=1KB"]);
  await up.waitForOutput("Ctrl-C ends it");
});
afterAll(async () => {
  await up.stop();
  await runProgram("mesolite", ["down", "--dir", dir]);
  scratch.remove();
});

test("an app fetches an upload from the URL in the response", async () => {
  const form = new FormData();
  form.append("file", new Blob(["echo it runs"]), "greet.sh");
  const uploaded = await fetch(`${marathon}/v2/artifacts`, { method: "POST", body: form });
  expect(uploaded.status).toBe(201);
  const said = `${scratch.path}/said`;
  const uri = uploaded.headers.get("location");
  const app = { id: "/greeting", cmd: `sh greet.sh > ${said}; sleep 1000`, cpus: 0.01, mem: 32, fetch: [{ uri }] };
  expect((await fetch(`${marathon}/v2/apps`, { method: "POST", body: JSON.stringify(app) })).status).toBe(201);
  await eventually("the app has run the file", () => existsSync(said) && readFileSync(said, "utf8") === "it runs\n");
});

test("a task of another framework gets the current files of a directory, also one that exceeds the cache", async () => {
  const artifact = async (...args: string[]) =>
    (await runProgram("mesolite", ["artifact", ...args, "--marathon", marathon])).output;
  const [source, result] = [`${scratch.path}/source`, `${scratch.path}/result`];
  const uris = ["small", "sub/large"].map((name) => ({ value: `artifact:///data/${name}`, cache: true }));
  const resources = Object.entries({ cpus: 0.01, mem: 32 }).map(([name, value]) => ({ name, type: "SCALAR", scalar: { value } }));
  const task = {
    name: "t",
    task_id: { value: "t" },
    agent_id: { value: "" },
    resources,
    command: { value: `cat small large > ${result}`, uris },
  };
  const execute = () => runProgram("mesos-execute", [`--master=${masterAddress}`, `--task=${JSON.stringify(task)}`]);
  const large = "x".repeat(100_000);
  mkdirSync(`${source}/sub`, { recursive: true });
  writeFileSync(`${source}/sub/large`, large);
  for (const [unchanged, content] of ["one", "two"].entries()) {
    writeFileSync(`${source}/small`, content);
    expect(await artifact("put", source, "/data")).toContain(`${unchanged} unchanged`);
    await execute();
    expect(readFileSync(result, "utf8")).toBe(content + large);
  }
  await artifact("get", "artifact:///data/small", result);
  expect(readFileSync(result, "utf8")).toBe("two");
  expect(await artifact("remove", "--recursive", "/data")).toContain("Removed 2 files");
  const { output } = await execute();
  expect(output).toMatch(/artifact:\/\/\/data\/small .*has no such file/);
});
