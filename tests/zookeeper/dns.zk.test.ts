// The DNS server without Marathon, queried with dig. Its two masters use ZooKeeper, TLS and authentication.
import { writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../support/needs.ts";
import { runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";
import { variablesOf } from "../support/tls-cluster.ts";
import { startEnsemble } from "./ensemble.ts";

test("the records of a task survive a master failover", { timeout: 120_000 }, async (context) => {
  need(context, "zookeeper", "dig");
  const { path: dir, remove } = scratchDir("dns");
  onTestFinished(remove);
  const [ensemble] = await Promise.all([startEnsemble(1), runProgram("mesolite", ["certs", `${dir}/certs`])]);
  onTestFinished(() => ensemble.stop());
  const zk = `zk://${ensemble.connectString}/mesos`;
  const [first, second, agentPort, port] = await freePorts(4);
  writeFileSync(`${dir}/credential`, "dns sesame\n", { mode: 0o600 });
  const run = (program, owner, ...flags) => {
    const started = start(program, flags, { env: variablesOf(`${dir}/certs`, owner) });
    onTestFinished(() => started.stop());
    return started;
  };
  const here = (at) => ["--ip=127.0.0.1", "--no-hostname_lookup", `--port=${at}`, `--work_dir=${dir}/${at}`];
  const authentication = ["--authenticate_http_readwrite", `--credentials=${dir}/credential`];
  const master = (at) => run("mesos-master", "master", ...here(at), `--zk=${zk}`, "--quorum=1", ...authentication);
  const dig = async (...query) =>
    (await runProgram("/usr/bin/dig", ["+short", "@127.0.0.1", "-p", `${port}`, ...query])).output.trim();
  const poll = (...query) => expect.poll(() => dig(...query), { interval: 100, timeout: 30_000 });

  const leader = master(first);
  const isolated = ["--http_port=0", "--no-forward", "--vip_mode=off", "--resolver_dir="];
  const dns = run("mesolite-dns", "dns", `--master=${zk}`, `--port=${port}`, `--credential=${dir}/credential`, ...isolated);
  const agentFlags = [...here(agentPort), `--master=${zk}`, `--runtime_dir=${dir}/run`, `--fetcher_cache_dir=${dir}/fetch`];
  onTestFinished(() => start("mesos-agent", [...agentFlags, "--recover=cleanup"]).exited(20_000));
  const agent = run("mesos-agent", "agent", ...agentFlags, "--resolver_dir=", "--registration_backoff_factor=100ms");
  await Promise.all([leader.waitForOutput("Elected as the leading master!", 30_000), dns.waitForOutput("Serving DNS", 30_000)]);
  master(second);
  const task = ["--name=My_Job", "--command=exec sleep 1000", "--resources=cpus:0.1;mem:32;ports:[31500-31500]"];
  const framework = run("mesos-execute", "agent", `--master=${zk}`, "--checkpoint", ...task);
  const name = "my-job.mesos-executeinstance.mesos";
  await poll(name).toBe("127.0.0.1");
  expect(await dig("+tcp", "_my-job._tcp.mesos-executeinstance.mesos", "SRV")).toMatch(
    /^0 1 31500 my-job-\w{5}-s0\..*\.slave\.mesos\.$/,
  );
  expect(await dig("_leader._tcp.mesos", "SRV")).toBe(`0 1 ${first} leader.mesos.`);
  await poll("master1.mesos").toBe("127.0.0.1");
  expect(await dig("zk-1.zk")).toBe("127.0.0.1");

  // The stopped agent cannot reregister, so the new master knows neither its address nor its task.
  process.kill(agent.pid, "SIGSTOP");
  try {
    await leader.stop();
    await dns.waitForOutput(`Following 0 tasks on 0 agents of the master at 127.0.0.1:${second}`, 30_000);
    expect([await dig("_leader._tcp.mesos", "SRV"), await dig(name)]).toEqual([`0 1 ${second} leader.mesos.`, "127.0.0.1"]);
  } finally {
    process.kill(agent.pid, "SIGCONT");
  }
  await agent.waitForOutput("Registered again", 30_000);
  expect(await dig(name)).toBe("127.0.0.1");
  await expect.poll(() => framework.output().match(/Subscribed with ID/g)?.length, { timeout: 30_000 }).toBeGreaterThan(1);
  await framework.stop();
  await poll(name).toBe("");
});
