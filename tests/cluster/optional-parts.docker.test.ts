// @module-tag slow
import { expect, onTestFinished, test } from "vitest";
import { importImage } from "../docker/image.ts";
import { openTestMachines } from "../support/machines/cluster-machines.ts";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import { standInGpus } from "../support/stand-in-gpus.ts";

test(
  "a machine that boots without Docker, its GPUs and two ports runs the rest, and says so",
  { timeout: 900_000 },
  async (context) => {
    need(context, "netns", "zookeeper", "docker");
    const [scratch, gpus] = [scratchDir("parts"), standInGpus()];
    onTestFinished(scratch.remove);
    onTestFinished(gpus.remove);
    const machines = await openTestMachines({ directory: scratch.path, names: ["a"] });
    onTestFinished(machines.close);
    const { a } = machines.byName;
    const output = (command: string) =>
      expect.poll(async () => (await a.attempt(command)).output, { timeout: 120_000, interval: 2_000 });
    await a.install();
    importImage(await a.startEngine(), "box", { programs: ["/bin/busybox", "/bin/sh"] });
    await a.setUp(
      "init",
      `--agent.nvidia_gpu_devices=0 --agent.cdi_spec_dirs=${gpus.directory} --marathon.enable_features=gpu_resources --marathon.gpu_scheduling_behavior=unrestricted`,
    );
    const app = { cmd: "/bin/busybox sleep 900", cpus: 0.1, mem: 32 };
    a.write("image.json", JSON.stringify({ ...app, id: "/image", container: { type: "DOCKER", docker: { image: "box" } } }));
    a.write("gpu.json", JSON.stringify({ ...app, id: "/gpu", gpus: 1 }));
    await a.run(`mesolite apply image.json; mesolite apply gpu.json; rm ${gpus.directory}/nvidia[01]`);

    await a.powerOff();
    await a.boot();
    const holder = a.start(
      `exec node -e 'net.createServer().listen(80); net.createServer().listen(53, "${a.ip}", () => console.log("held"))'`,
    );
    await holder.waitForOutput("held", 60_000);
    a.member = a.start("exec mesolite member");
    const warnings = ["agent runs without docker", "agent runs without gpus", "proxy runs without port", "dns runs without port"];
    const all = new RegExp(warnings.map((text) => `(?=[^]*${text})`).join(""));
    await output("mesolite cluster status").toMatch(all);
    await output("mesolite explain /image").toContain("Docker Engine has failed");
    await output("mesolite explain /gpu").toContain("GPU driver has failed");
    await output("mesolite doctor").toMatch(all);
    await a.run(`mesolite run --cpus 0.1 -- true; bash -c ': < /dev/tcp/${a.ip}/443'`);

    await holder.stop();
    await a.startEngine();
    await output("mesolite cluster status | grep -o 'runs without [a-z]*'").toBe("runs without gpus\n");
    await output("docker ps --format '{{.Image}}'").toMatch(/^box\S*\n$/);

    // The container keeps running, so the agent must not report it as gone.
    await a.run("mv /run/docker.sock /run/hidden.sock");
    a.signal("agent", "SIGKILL");
    await output("mesolite cluster status").toContain("containers may still be running");
  },
);
