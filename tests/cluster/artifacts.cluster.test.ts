// Uploads a file to Marathon and runs an app that fetches it.
import { existsSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

const scratch = scratchDir("artifacts");
const dir = `${scratch.path}/var`;
let up: Program;
let marathon = "";

beforeAll(async () => {
  const [master = 0, agent = 0, port = 0] = await freePorts(3);
  marathon = `http://127.0.0.1:${port}`;
  const ports = ["--master-port", `${master}`, "--agent-port", `${agent}`, "--marathon-port", `${port}`];
  up = start("mesolite", ["up", "--dir", dir, ...ports, `--artifact_store=${scratch.path}/store`]);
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
