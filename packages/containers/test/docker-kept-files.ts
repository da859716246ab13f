/** Tests of the files outside volumes that pass from a container to its successor, shared by the engines. */
import { randomUUID } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { docker, importImage } from "../../../tests/docker/image.ts";
import type { UserTestFixture } from "./docker-users.ts";
import { launched, runToExit } from "./run-to-exit.ts";

const programs = ["dash", "cat", "ls", "mkdir", "rm", "sleep", "stat", "chown"].map((name) => `/usr/bin/${name}`);

/** @param fixture is called in each test. It must use a private engine, because the test images are not removed. */
export function testKeptFiles(fixture: () => UserTestFixture): void {
  function imageOf(version: string): string {
    const image = `mesolite-test/kept:${version}`;
    const contents = { programs, files: { "/app/seed": version }, links: { "/bin/sh": "/usr/bin/dash" } };
    if (!docker(fixture().socket, "images", "--quiet", image))
      importImage(fixture().socket, image, { ...contents, changes: ["ENV PATH=/usr/bin"] });
    return image;
  }
  // The agent finds the layer through the running process.
  const specOf = (script: string, filesId: string, more = {}, version = "1") =>
    fixture().world.command(`${script}; sleep 0.5`, more, { image: imageOf(version), filesId });
  const run = (spec) => runToExit(fixture().containerizer, spec);

  test.each(["the same", "another"])("a successor has the writes, deletions and owners, from %s file system", async (where) => {
    const other = mkdtempSync("/dev/shm/mesolite-kept-");
    onTestFinished(() => rmSync(other, { recursive: true }));
    const place = () => (where === "another" ? { sandboxDir: `${other}/${randomUUID()}` } : {});
    const id = randomUUID();
    const first = specOf("echo a > /app/db; echo 1 > /app/db.pid; chown 7:8 /app/db; rm /app/seed", id, place());
    await run(first);
    expect(readFileSync(`${first.sandboxDir}/container-files/app/db`, "utf8")).toBe("a\n");
    expect(await run(specOf("echo b >> /app/db; ls /app; stat -c %u:%g /app/db", id, place()))).toBe("db\n7:8\n");
    expect(await run(specOf("cat /app/db", id, place()))).toBe("a\nb\n");
    expect(existsSync(`${first.sandboxDir}/container-files`)).toBe(false);
  });

  test("another replica, framework or image starts clean, and the files stay in their sandbox", async () => {
    const id = randomUUID();
    const first = specOf("echo a > /app/db", id);
    await run(first);
    expect(await run(specOf("ls /app", randomUUID()))).toBe("seed\n");
    expect(await run(specOf("ls /app", id, { frameworkId: "other" }))).toBe("seed\n");
    expect(await run(specOf("ls /app", id, {}, "2"))).toMatch(/^seed\nmesolite: the image or the engine has changed/);
    expect(readFileSync(`${first.sandboxDir}/container-files/app/db`, "utf8")).toBe("a\n");
  });

  test("the files of a container that ends while the agent is down pass on", async () => {
    const { world, socket } = fixture();
    const id = randomUUID();
    const before = await world.make();
    const first = await launched(before, specOf("echo a > /app/db; echo done; sleep 600", id));
    await vi.waitFor(() => expect(readFileSync(`${first.sandboxDir}/stdout`, "utf8")).toBe("done\n"), 20_000);
    await before.close();
    docker(socket, "kill", `mesos-${first.containerId}`);
    const after = await world.make();
    onTestFinished(() => after.close());
    await after.recover([]);
    expect(await runToExit(after, specOf("cat /app/db", id))).toBe("a\n");
  });
}
