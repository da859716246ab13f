/** Tests of container users, shared by the Docker Engine and Podman. */
import { chmodSync, mkdirSync, mkdtempSync, statSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { ContainerSpec, ContainerVolume, DockerSpec } from "@mesolite/base";
import { importImage } from "../../../tests/docker/image.ts";
import type { DockerContainerizer } from "../src/docker/docker-containerizer.ts";
import type { DockerWorld } from "./docker-world.ts";
import { launched, nestedIn, runToExit } from "./run-to-exit.ts";

export interface UserTestFixture {
  readonly socket: string;
  readonly world: DockerWorld;
  /** Created with `switchUser` enabled. */
  readonly containerizer: DockerContainerizer;
}

/** @param fixture is called in each test. It must use a private engine, because the test images are not removed. */
export function testUsers(fixture: () => UserTestFixture): void {
  const run = (value: string, more: Partial<ContainerSpec>, docker: Partial<DockerSpec>): Promise<string> =>
    runToExit(fixture().containerizer, fixture().world.command(`cd /mnt/mesos/sandbox && ${value}`, more, docker));

  /** Builds an image whose /etc/passwd has the user `app`, and maps `daemon` to uid 0. */
  function imageOf(user: string): string {
    const tag = `mesolite-test/user:${user.replace(":", "-")}`;
    importImage(fixture().socket, tag, {
      programs: ["/usr/bin/dash", "/usr/bin/id", "/usr/bin/cat", "/usr/bin/setpriv"],
      links: { "/bin/sh": "/usr/bin/dash" },
      files: { "/etc/passwd": "root:x:0:0::/:/bin/sh\napp:x:4001:4001::/:/bin/sh\ndaemon:x:0:0::/:/bin/sh\n" },
      changes: [`USER ${user}`, "ENV PATH=/usr/bin:/bin"],
    });
    return tag;
  }

  /** Creates a restricted volume that contains a file owned by root. */
  function volume(): ContainerVolume & { readonly hostPath: string } {
    const hostPath = mkdtempSync(`${fixture().world.directory}/volume-`);
    writeFileSync(`${hostPath}/rows`, "old\n");
    return { hostPath, containerPath: "data", readOnly: false, isPersistent: true };
  }

  test.each([
    ["1001:1002", 1001],
    ["app", 4001],
  ])("an image with USER %s writes to its sandbox and its volumes", async (user, uid) => {
    const data = volume();
    const volumes = [
      { hostPath: "data/sub", containerPath: "/sub", readOnly: false },
      { hostPath: "cache", containerPath: "/cache", readOnly: false },
    ];
    const value = "id -u && echo > own && echo > /sub/x && echo > /cache/x && echo new >> data/rows && cat data/rows";
    expect(await run(value, { user: "root", volumes: [data] }, { image: imageOf(user), volumes })).toBe(`${uid}\nold\nnew\n`);
    expect(statSync(data.hostPath)).toMatchObject({ uid, mode: 0o40700 });
  });

  test.each([
    ["daemon", "1\n1\n"],
    ["54321:0", "54321\n0\n"],
  ])("a container with the user %s runs with that user's ids on the host", async (user, ids) => {
    const value = "id -u && id -g && echo > own && echo new >> data/rows";
    expect(await run(value, { user, volumes: [volume()] }, { image: imageOf("root"), user })).toBe(ids);
  });

  test("a container that starts as root can switch to a user of its image, and use a directory in its volume", async () => {
    const data = volume();
    mkdirSync(`${data.hostPath}/db`);
    chmodSync(`${data.hostPath}/db`, 0o777);
    const volumes = [{ hostPath: "data", containerPath: "/data", readOnly: false }];
    const value = "setpriv --reuid=4001 --regid=4001 --clear-groups sh -c 'echo > /data/db/x && id -u'";
    expect(await run(value, { user: "root", volumes: [data] }, { image: imageOf("root"), volumes })).toBe("4001\n");
    expect(statSync(data.hostPath).mode).toBe(0o40711);
  });

  test("containers of a pod with different image users share its volumes", async () => {
    const { containerizer, world } = fixture();
    const data = volume();
    const pod = await launched(containerizer, world.command("", { command: { kind: "none" }, volumes: [data] }));
    const volumes: ContainerVolume[] = [
      { hostPath: `${pod.sandboxDir}/scratch`, containerPath: "/scratch", readOnly: false, isShared: true },
      { hostPath: data.hostPath, persistentRoot: data.hostPath, otherUsers: "write", containerPath: "/data", readOnly: false },
    ];
    const member = (user: string, name: string): Promise<string> => {
      const value = `echo ${name} > /scratch/${name} && echo ${name} > /data/${name} && cat /scratch/? /data/?`;
      return runToExit(containerizer, nestedIn(pod, world.command(value, { user: "root" }, { image: imageOf(user), volumes })));
    };
    expect(await member("1001:1002", "a")).toBe("a\na\n");
    expect(await member("app", "b")).toBe("a\nb\na\nb\n");
    expect(statSync(data.hostPath).mode & 0o007).toBe(0);
    await containerizer.destroy(pod.containerId);
  });
}
