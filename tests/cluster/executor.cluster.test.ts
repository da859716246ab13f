/** Runs the example executor from docs/frameworks/executors.md as a process, the way an agent starts it. */
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { task } from "@mesolite/sdk";
import { startFakeAgent } from "@mesolite/sdk/testing";
import { afterAll, expect, test } from "vitest";
import { repository, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

const scratch = scratchDir("executor");
afterAll(() => scratch.remove());

/** Writes the example to a file, with its SDK import resolved to the built package. */
function fetcher(): string {
  const page = readFileSync(`${repository}/docs/frameworks/executors.md`, "utf8");
  const example = /```js\n(import[^]*?)```/.exec(page)?.[1] ?? "";
  const path = `${scratch.path}/fetcher.mjs`;
  writeFileSync(path, example.replace('"mesolite/sdk"', JSON.stringify(`${repository}/dist/sdk.js`)));
  return path;
}

test("the executor runs tasks, reconnects to its agent and exits on shutdown", async () => {
  const server = createServer((request, response) => response.writeHead(request.url === "/" ? 200 : 404).end("a page"));
  const [port] = await freePorts(1);
  await new Promise<void>((resolve) => server.listen(port, "127.0.0.1", resolve));
  const agent = await startFakeAgent();
  const program = start(process.execPath, [fetcher()], { env: agent.env });
  try {
    const page = agent.launch(task({ name: "page", data: `http://127.0.0.1:${port}/` }));
    expect(new TextDecoder().decode((await page.reaches("TASK_FINISHED")).data)).toBe("a page");
    await agent.restart();
    const missing = agent.launch(task({ name: "page", data: `http://127.0.0.1:${port}/missing` }));
    const { message } = await missing.reaches("TASK_FAILED");
    expect(message).toBe(`http://127.0.0.1:${port}/missing returned 404`);
    await agent.shutdown();
    expect(await program.exited()).toBe(0);
  } finally {
    await program.stop("SIGKILL");
    await agent.close();
    server.close();
  }
});

test("the executor reports when its agent is permanently gone", async () => {
  const agent = await startFakeAgent(undefined, { MESOS_CHECKPOINT: "0" });
  const program = start(process.execPath, [fetcher()], { env: agent.env });
  const idle = agent.launch(task({ name: "page", data: "no address" }));
  await idle.reaches("TASK_FAILED");
  await agent.close();
  expect(await program.exited()).toBe(1);
  expect(program.output()).toContain(`lost the connection to the agent at http://${agent.env["MESOS_AGENT_ENDPOINT"]}`);
});

test("without an agent, the executor explains how executors are started", async () => {
  const { status, output } = await runProgram(process.execPath, [fetcher()]);
  expect({ status, output }).toMatchObject({ status: 1, output: expect.stringMatching(/^MESOS_FRAMEWORK_ID is not set: /) });
});
