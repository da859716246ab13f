/** Tests `mesolite login` at a terminal, against a cluster from `mesolite up`. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { repository, runProgram } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { startCluster } from "../ui/cluster.ts";

test("login prompts for a user name and a hidden password, and later commands need no options", async () => {
  await using cluster = await startCluster(["--marathon.http_credentials=ann:s3cret"]);
  const config = scratchDir("login");
  onTestFinished(() => config.remove());
  const env = { XDG_CONFIG_HOME: config.path };
  const line = `'${join(repository, "bin/mesolite")}' login ${cluster.marathonUrl} --name dev`;
  const terminal = spawn("script", ["-qec", line, "/dev/null"], { env: { PATH: process.env["PATH"], ...env } });
  onTestFinished(() => void terminal.kill());
  const closed = once(terminal, "close");
  let screen = "";
  terminal.stdout.on("data", (chunk) => (screen += String(chunk)));
  await expect.poll(() => screen).toContain("User name: ");
  terminal.stdin.write("ann\r");
  await expect.poll(() => screen).toContain("Password: ");
  terminal.stdin.write("s3cret\r");
  expect(await closed, screen).toEqual([0, null]);
  expect(screen).not.toContain("s3cret");

  expect(await runProgram("mesolite", ["secret"], { env })).toMatchObject({ status: 0 });
  expect(await runProgram("mesos-ps", [], { env })).toMatchObject({
    status: 0,
    output: expect.stringContaining("USER") as string,
  });
  await runProgram("mesolite", ["logout"], { env });
  expect((await runProgram("mesolite", ["secret"], { env })).output).toContain('for the context "dev". Run "mesolite login"');
});
