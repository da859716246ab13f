import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../../../tests/support/needs.ts";
import { dockerWorld } from "./docker-world.ts";
import { runToExit } from "./run-to-exit.ts";

test("a subdirectory of a volume is created for the container's user, and a link is rejected", async (context) => {
  need(context, "docker");
  const world = dockerWorld();
  const containerizer = await world.make({ switchUser: true });
  onTestFinished(() => containerizer.close().then(() => world.remove()));
  const root = `${world.directory}/volume`;
  const run = (subPath: string): Promise<string> => {
    const data = { hostPath: root, containerPath: "data", readOnly: false, isPersistent: true, copyImage: true };
    const mount = { hostPath: `${root}/${subPath}`, persistentRoot: root, subPath, containerPath: "/sub", readOnly: false };
    return runToExit(
      containerizer,
      world.command("sleep 0.5; id -u > /sub/user", { volumes: [data] }, { user: "33", volumes: [mount] }),
    );
  };
  mkdirSync(root);
  symlinkSync(world.directory, `${root}/link`);
  expect(await run("a/b")).toBe("");
  expect(readFileSync(`${root}/a/b/user`, "utf8")).toBe("33\n");
  await expect(run("link/c")).rejects.toThrow("without symbolic links");
  expect(readFileSync("/proc/mounts", "utf8")).not.toContain(world.directory);
});
