// A deployer uses a private registry, Debian's docker-registry, on the loopback of a machine from `init`.
import { expect, onTestFinished, test } from "vitest";
import { docker, importImage } from "../docker/image.ts";
import { eventually } from "../support/eventually.ts";
import { openTestMachines, parseInitOutput } from "../support/machines/cluster-machines.ts";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";

const host = "127.0.0.1:5999";
const image = `${host}/web:latest`;
const files = {
  // The password is "secret".
  htpasswd: "ci:$2b$04$/C/vTFB7.y4aXBz8zeZ0keA3bllIqKvSHHwUAo6NMDcLzUeYQDOpy\n",
  "registry.yaml": `version: 0.1
storage: { inmemory: {} }
http: { addr: "${host}" }
auth: { htpasswd: { realm: test, path: htpasswd } }
`,
  "compose.yaml": `name: shop
services:
  web: { image: "${image}", init: true, command: /usr/bin/sleep 9999 }
`,
};

test(
  "a team logs in once, and each release keeps its digest",
  { tags: ["slow"], retry: 0, timeout: 600_000 },
  async (context) => {
    need(context, "root", "netns", "cgroups", "docker", "zookeeper", "wireguard", "registry");
    const scratch = scratchDir("registry");
    onTestFinished(scratch.remove);
    const machines = await openTestMachines({ directory: scratch.path, names: ["a"] });
    onTestFinished(() => machines.close());
    const { a } = machines.byName;
    await a.run("ip route add default dev eth0");
    await a.install();
    const socket = await a.startEngine();
    for (const [name, text] of Object.entries(files)) a.write(name, text);
    const registry = a.start("exec docker-registry serve registry.yaml");
    const { login } = parseInitOutput(await a.setUp("init"));
    await registry.waitForOutput("listening on", 60_000);
    // The agent would use a login in the default directory.
    await a.run(`echo secret | docker --config pusher login --username ci --password-stdin ${host}`);
    const publish = async (version: string): Promise<void> => {
      importImage(socket, "next", { programs: ["/usr/bin/sleep", "/usr/bin/cat"], files: { "/version": version } });
      docker(socket, "tag", "next", image);
      await a.run(`docker --config pusher push ${image}; docker rmi next ${image}`);
    };
    const addDeployer = async (team: string) => {
      const { password } = await a.json<{ password: string }>(
        `mesolite user add ${team} --role deployer --group /${team} --json`,
      );
      return () =>
        eventually("the deployer logs in", () => a.run(`echo ${password} | ${login} --principal ${team} --password-stdin`));
    };
    const [becomeEng, becomeOps] = [await addDeployer("eng"), await addDeployer("ops")];
    const logIn = (password: string) =>
      a.run(`echo ${password} | mesolite registry login ${host} --username ci --password-stdin`);
    const versionAfter = async (command: string): Promise<string> => {
      await a.run(`mesolite ${command}`);
      return a.run("mesolite exec /eng/shop/web -- /usr/bin/cat /version");
    };

    await becomeEng();
    await publish("one");
    await expect(logIn("wrong")).rejects.toThrow("rejected the user name or the password");
    expect(await logIn("secret")).toContain("stored for /eng");
    expect(await versionAfter("apply")).toBe("one");
    await becomeOps();
    await expect(a.run(`mesolite run --image ${image} -- /usr/bin/cat /version`)).rejects.toThrow("no basic auth");

    await becomeEng();
    await publish("two");
    expect(await versionAfter("restart /eng/shop/web")).toBe("one");
    expect(await versionAfter("apply")).toBe("two");
    await registry.stop();
    expect(await a.run("mesolite apply")).toContain("cannot check for a newer image");
    expect(await versionAfter("rollback /eng/shop")).toBe("one");
  },
);
