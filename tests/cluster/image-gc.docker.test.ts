// Tests the removal of unused images by an agent, with a real Docker Engine and a registry on loopback.
import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { docker, dockerAsync, importImage } from "../docker/image.ts";
import { startRegistry } from "../docker/registry.ts";
import { engineSocket as socket, need } from "../support/needs.ts";
import { runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

/** Starts a master, and pushes one image for each name to a registry. The engine has none of the images afterwards. */
async function setUp(names) {
  const { path: dir, remove } = scratchDir("image-gc");
  onTestFinished(remove);
  const registry = await startRegistry();
  onTestFinished(() => registry.close());
  const prefix = `${registry.host}/${randomUUID()}`;
  const image = (name) => `${prefix}/${name}:1`;
  const listed = () => docker(socket, "images", "--format={{.Repository}}:{{.Tag}}").split("\n");
  const present = () => names.filter((name) => listed().includes(image(name)));
  onTestFinished(() => {
    for (const tag of listed().filter((one) => one.startsWith(prefix))) {
      const containers = docker(socket, "ps", "-aq", `--filter=ancestor=${tag}`).split("\n").filter(Boolean);
      if (containers.length > 0) docker(socket, "rm", "-fv", ...containers);
      docker(socket, "rmi", tag);
    }
  });
  for (const name of names) {
    importImage(socket, image(name), { programs: ["/usr/bin/sleep"], files: { "/name": image(name) } });
    await dockerAsync(socket, "push", image(name));
    docker(socket, "rmi", image(name));
  }
  const [masterPort, port] = await freePorts(2);
  const here = (at) => ["--ip=127.0.0.1", "--no-hostname_lookup", `--port=${at}`, `--work_dir=${dir}/${at}`];
  const run = (program, ...flags) => {
    const started = start(program, flags);
    onTestFinished(() => started.stop());
    return started;
  };
  run("mesos-master", ...here(masterPort));
  const master = `--master=127.0.0.1:${masterPort}`;
  const agentFlags = [...here(port), master, `--runtime_dir=${dir}/run`, `--fetcher_cache_dir=${dir}/fetch`, "--resolver_dir="];
  agentFlags.push("--containerizers=docker", "--registration_backoff_factor=100ms");
  onTestFinished(() => runProgram("mesos-agent", [...agentFlags, "--recover=cleanup"]));
  const startAgent = async (...flags) => {
    const agent = run("mesos-agent", ...agentFlags, ...flags);
    await agent.waitForOutput("Registered ", 30_000);
    return agent;
  };
  const launch = async (name, seconds) => {
    const task = {
      name,
      task_id: { value: name },
      command: { shell: false, value: "/usr/bin/sleep", arguments: [`${seconds}`] },
      container: { type: "DOCKER", docker: { image: image(name), network: "NONE", force_pull_image: true } },
      resources: Object.entries({ cpus: 0.1, mem: 32 }).map(([key, value]) => ({ name: key, type: "SCALAR", scalar: { value } })),
    };
    const framework = run("mesos-execute", master, "--checkpoint", `--task=${JSON.stringify(task)}`);
    await framework.waitForOutput(seconds === 0 ? "TASK_FINISHED" : "TASK_RUNNING", 60_000);
    return framework;
  };
  const excluded = (name) => [{ type: "DOCKER", docker: { name: image(name) } }];
  const prune = async (prune_images) => {
    const request = { method: "POST", headers: { "Content-Type": "application/json" } };
    const body = JSON.stringify({ type: "PRUNE_IMAGES", prune_images });
    return (await fetch(`http://127.0.0.1:${port}/api/v1`, { ...request, body })).status;
  };
  return { image, present, startAgent, launch, excluded, prune, record: `${dir}/${port}/pulled-images.json` };
}

test(
  "PRUNE_IMAGES removes only unused images that the agent has pulled, also after a restart",
  { timeout: 180_000 },
  async (context) => {
    need(context, "engine");
    const names = ["unused", "running", "excluded", "by-hand", "tagged", "foreign-container"];
    const { image, present, startAgent, launch, excluded, prune } = await setUp(names);
    await dockerAsync(socket, "pull", image("by-hand"));
    const agent = await startAgent();
    const [, running] = await Promise.all(names.map((name) => launch(name, name === "running" ? 1000 : 0)));
    docker(socket, "tag", image("tagged"), image("tagged-by-hand"));
    docker(socket, "create", image("foreign-container"), "/usr/bin/sleep");
    await agent.stop();
    await startAgent();

    expect(await prune({ excluded_images: excluded("excluded") })).toBe(200);
    expect(present()).toEqual(names.slice(1));
    await running.stop();
    await expect.poll(async () => [await prune(), present()], { timeout: 30_000 }).toEqual([200, names.slice(3)]);
    await launch("unused", 0);
  },
);

test("removes idle images only while the disk has less than the headroom", { timeout: 180_000 }, async (context) => {
  need(context, "engine");
  const names = ["idle", "recent", "excluded"];
  const { image, present, startAgent, launch, excluded, record } = await setUp(names);
  const config = (image_disk_headroom) => {
    const settings = { image_disk_watch_interval: { nanoseconds: 1e9 }, excluded_images: excluded("excluded") };
    return `--image_gc_config=${JSON.stringify({ image_disk_headroom, ...settings })}`;
  };
  const first = await startAgent();
  await Promise.all(names.map((name) => launch(name, 0)));
  await first.stop();
  // Format version 1 of the record. The engine no longer has the last image, and the agent forgets it in its first check.
  const idOf = (name) => docker(socket, "image", "inspect", "--format={{.Id}}", image(name));
  const entry = (name, launchedMs) => ({ id: idOf(name), tags: [image(name)], launchedMs });
  const gone = { id: `sha256:${"0".repeat(64)}`, tags: [], launchedMs: 0 };
  writeFileSync(
    record,
    JSON.stringify({ version: 1, images: [entry("excluded", 1), entry("idle", 2), entry("recent", Date.now()), gone] }),
  );
  const recorded = () => JSON.parse(readFileSync(record, "utf8")).images.length;

  const withSpace = await startAgent(config(1e-9));
  await expect.poll(recorded, { timeout: 30_000 }).toBe(3);
  expect(present()).toEqual(names);
  await withSpace.stop();

  const withoutSpace = await startAgent(config(1));
  await withoutSpace.waitForOutput(`Removed the unused image ${image("idle")}`, 30_000);
  await expect.poll(recorded, { timeout: 30_000 }).toBe(2);
  expect(present()).toEqual(["recent", "excluded"]);
});
