/** Tests of how volumes are filled and mounted, shared by the Docker Engine and Podman. */
import { randomUUID } from "node:crypto";
import { chownSync, mkdirSync, readdirSync, statSync, writeFileSync, rmSync, symlinkSync } from "node:fs";
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import type { ContainerSpec, ContainerVolume, DockerSpec } from "@mesolite/base";
import { docker, importImage } from "../../../tests/docker/image.ts";
import { restrictVolume } from "../src/sandbox/persistent-volumes.ts";
import type { UserTestFixture } from "./docker-users.ts";
import { runToExit } from "./run-to-exit.ts";

const image = "mesolite-test/site:1";
const programs = ["dash", "cat", "chown", "chmod"].map((name) => `/usr/bin/${name}`);

/** @param fixture is called in each test. It must use a private engine, because the test images are not removed. */
export function testVolumes(fixture: () => UserTestFixture): void {
  let hasImage = false;

  /** The image has no /bin/sh. */
  function buildImage(): void {
    if (hasImage) return;
    const { socket } = fixture();
    const files = { "/site/index": "hello\n", "/site/large": "x".repeat(2 ** 20) };
    importImage(socket, `${image}-base`, { programs, files, links: { "/www": "/site" }, changes: ["ENV PATH=/usr/bin"] });
    const spec = [
      "--name=site",
      "--network=none",
      `${image}-base`,
      "dash",
      "-c",
      "chown 33:34 /site; chown 35 /site/index; chmod 775 /site; chown 35 /var",
    ];
    docker(socket, "run", "-d", ...spec);
    docker(socket, "wait", "site");
    const archive = `${fixture().world.directory}/site.tar`;
    docker(socket, "export", "-o", archive, "site");
    docker(socket, "import", "-c", "ENV PATH=/usr/bin", "-c", "VOLUME /site", archive, image);
    docker(socket, "import", "-c", "ENV PATH=/usr/bin", archive, `${image}-plain`);
    docker(socket, "rm", "site");
    hasImage = true;
  }

  function volume(more: Partial<ContainerVolume> = {}): ContainerVolume & { readonly hostPath: string } {
    const hostPath = `${fixture().world.directory}/volumes/roles/shop/${randomUUID()}`;
    mkdirSync(hostPath, { recursive: true, mode: 0o700 });
    return { containerPath: "data", readOnly: false, isPersistent: true, copyImage: true, ...more, hostPath };
  }

  function specOf(
    script: string,
    data?: ContainerVolume,
    settings: Partial<DockerSpec> = {},
    containerPath = "/site",
  ): ContainerSpec {
    buildImage();
    const command = { kind: "image", args: ["dash", "-c", script] } as const;
    const volumes = data ? [{ hostPath: "data", containerPath, readOnly: data.readOnly }] : [];
    return fixture().world.command("", { command, volumes: data ? [data] : [] }, { image, volumes, ...settings });
  }

  const run = (...parameters: Parameters<typeof specOf>): Promise<string> =>
    runToExit(fixture().containerizer, specOf(...parameters));

  test("an inspection reports the volumes of an image", async () => {
    buildImage();
    const inspect = (name: string) => () => fixture().containerizer.inspectImage({ image: name, pull: "never" });
    await expect.poll(inspect(image)).toMatchObject({ state: "found", image: { volumes: ["/site"] } });
    await expect.poll(inspect(`${image}-none`)).toEqual({ state: "missing" });
  });

  test("containers that start together find the image's files and owners, which are copied only once", async () => {
    const data = volume({ otherUsers: "write" });
    const before = fixture().world.names();
    const outputs = [run("cat /site/index", { ...data, readOnly: true }), run("cat /site/index", data, { user: "36" })];
    expect(await Promise.all(outputs)).toEqual(["hello\n", "hello\n"]);
    writeFileSync(`${data.hostPath}/index`, "changed\n");
    restrictVolume(data.hostPath);
    expect(await run("cat /site/index", { ...data, otherUsers: undefined }, { user: "33" })).toBe("changed\n");
    expect(statSync(data.hostPath)).toMatchObject({ uid: 33, gid: 34, mode: 0o40775 });
    expect(statSync(`${data.hostPath}/index`).uid).toBe(35);
    expect(fixture().world.names()).toEqual(before);
  });

  test.each([
    ["a link", "/www", true, "index large new"],
    ["a path that the image lacks", "/other", true, "new"],
    ["an empty directory of another user", "/var", true, "new"],
    ["nocopy", "/site", false, "new"],
  ])("a user can write to a new volume with %s", async (_, path, copyImage, names) => {
    const data = volume({ copyImage, otherUsers: "write" });
    expect(await run(`echo > ${path}/new`, data, { user: "33", image: path === "/www" ? `${image}-plain` : image }, path)).toBe(
      "",
    );
    expect(readdirSync(data.hostPath).join(" ")).toBe(names);
  });

  test("the next launch completes a copy that failed midway", async () => {
    const data = volume();
    const failing = await brokenArchives(fixture());
    await expect(runToExit(failing, specOf("", data))).rejects.toThrow("cannot fill the new volume at /site");
    expect(readdirSync(data.hostPath)).not.toEqual([]);
    await run("", data);
    expect(readdirSync(data.hostPath)).toEqual(["index", "large"]);
    expect(statSync(`${data.hostPath}/large`).size).toBe(2 ** 20);
  });

  test("one new volume of an app gets the anonymous volume of the app's previous container", async () => {
    const { world } = fixture();
    const keeping = await world.make({ removeDelayMs: 3_600_000 });
    onTestFinished(() => keeping.close());
    const task = (frameworkId: string, script: string, data?: ContainerVolume): Promise<string> => {
      const taskId = `shop_db.instance-${randomUUID()}._app.1`;
      const spec = specOf(script, data, { parameters: [{ key: "label", value: `MESOS_TASK_ID=${taskId}` }] });
      const sandboxDir = `${world.directory}/frameworks/${frameworkId}/executors/${taskId}/runs/${spec.containerId}`;
      return runToExit(keeping, { ...spec, taskId, frameworkId, sandboxDir });
    };
    await task("f", "echo outdated > /site/index");
    await task("f", "echo rows > /site/index");
    expect(await task("other", "cat /site/index", volume())).toBe("hello\n");
    expect(await task("f", "cat /site/index", volume())).toBe("rows\n");
    expect(await task("f", "cat /site/index", volume())).toBe("hello\n");
  });

  test("a volume with imageVolumes keeps each VOLUME of the image, and never follows a link", async () => {
    const data = volume({ imageVolumes: true });
    const inHolder = (script: string): Promise<string> => run(script, data, { volumes: [] });
    expect(await inHolder("cat /site/index; echo rows > /site/index")).toBe("hello\n");
    expect(await inHolder("cat /site/index")).toBe("rows\n");
    const directory = `${data.hostPath}/${readdirSync(data.hostPath).join()}`;
    expect(statSync(directory).uid).toBe(33);
    const other = volume().hostPath;
    rmSync(directory, { recursive: true });
    symlinkSync(other, directory);
    expect(await inHolder("cat /site/index").catch(String)).toContain("without symbolic links");
    expect(readdirSync(other)).toEqual([]);
  });

  test("a shared volume keeps the mode that its owner has set", async () => {
    const data = volume({ copyImage: undefined, otherUsers: "write" });
    chownSync(data.hostPath, 33, 33);
    for (const user of ["www-data", "root"]) expect(await run("echo > /site/rows", data, { user })).toBe("");
    expect(statSync(data.hostPath).mode).toBe(0o40700);
  });
}

/** Returns a containerizer whose connections to the engine break after half of the image's large file. */
async function brokenArchives({ world, socket }: UserTestFixture): Promise<UserTestFixture["containerizer"]> {
  const socketPath = `${world.directory}/broken.sock`;
  const server = createServer((client) => {
    const engine = connect(socket);
    pipeline(client, engine, client, () => undefined);
    client.on("data", () => client.bytesRead > 2 ** 19 && client.destroy());
  }).listen(socketPath);
  const containerizer = await world.make({ socketPath });
  onTestFinished(() => containerizer.close().then(() => void server.close()));
  return containerizer;
}
