/** Runs Prometheus with the configuration from the manual against a cluster from `mesolite init` on two hosts. */
import { writeFileSync } from "node:fs";
import type { NewUser } from "@mesolite/api";
import { expect, onTestFinished, test } from "vitest";
import { readPage } from "../docs/markdown.ts";
import { openTestMachines, parseInitOutput } from "../support/machines/cluster-machines.ts";
import { need } from "../support/needs.ts";
import { start } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { queriedMetrics } from "./shipped-queries.ts";

interface Sample {
  readonly metric: Readonly<Record<string, string>>;
}

const soon = { timeout: 90_000, interval: 1_000 };

const apps = [
  {
    id: "/shop/web",
    cmd: "while :; do :; done",
    cpus: 0.05,
    mem: 32,
    resourceLimits: { cpus: 0.05 },
    constraints: [["machine", "IS", "b"]],
  },
  // tail buffers an endless line until the kernel kills it.
  { id: "/shop/hog", cmd: "tail /dev/zero", cpus: 0.5, mem: 32, backoffSeconds: 3600, maxLaunchDelaySeconds: 3600 },
];

/** The metrics that need an isolator or traffic that this cluster does not have. Unit tests cover them. */
const unmeasured = /^mesos_task_(disk_(used|read|written)|network)_|^proxy_requests_total$/;

test(
  "Prometheus finds and scrapes every daemon with a viewer's password",
  { tags: ["slow"], timeout: 400_000 },
  async (context) => {
    need(context, "root", "netns", "cgroups", "zookeeper", "curlAndJq", "prometheus");
    const scratch = scratchDir("prometheus");
    onTestFinished(() => scratch.remove());
    const machines = await openTestMachines({ directory: scratch.path, names: ["a", "b"] });
    onTestFinished(() => machines.close());
    const { a, b } = machines.byName;
    await Promise.all([a.install(), b.install()]);
    const { agentToken } = parseInitOutput(await a.setUp("init"));
    await b.setUp(`join ${agentToken}`, `--proxy.admin_ip=${b.ip} --dns.http_ip=${b.ip}`);
    for (const app of apps) await a.run(`echo '${JSON.stringify(app)}' | mesolite apply - --no-wait`);

    const { password } = JSON.parse(await a.run(`mesolite user add prometheus --role viewer --json`)) as NewUser;
    await a.run(`mesolite context show --ca > ca.pem; cp /run/npm/lib/node_modules/mesolite/monitoring/* .`);
    const { blocks } = readPage("docs/operations/monitoring.md");
    const example = blocks.find(({ heading, language }) => heading === "Prometheus" && language === "yaml");
    const config = `global: { scrape_interval: 3s }\n${example?.code.replaceAll("10.0.0.1", a.ip).replaceAll("15s", "3s")}`;
    const home = a.root + a.home;
    writeFileSync(`${home}/prometheus.yml`, config);
    writeFileSync(`${home}/mesolite-password`, `${password}\n`);
    const flags = ["--config.file=prometheus.yml", "--storage.tsdb.path=data", "--web.listen-address=127.0.0.1:9999"];
    const prometheus = start("/usr/bin/env", [...a.host.prefix, "prometheus", ...flags], { cwd: home });
    onTestFinished(async () => void (await prometheus.stop()));
    context.onTestFailed(() => console.log(prometheus.output()));
    await prometheus.waitForOutput("Server is ready", soon.timeout);
    const query = async (expression: string, ...labels: string[]): Promise<string[]> => {
      const command = `curl -fsS http://127.0.0.1:9999/api/v1/query --data-urlencode 'query=${expression}'`;
      const { data } = await a.json<{ data: { result: readonly Sample[] } }>(command);
      return data.result.map(({ metric }) => labels.map((label) => metric[label]).join(" ")).toSorted();
    };

    // The DNS server and the proxy of machine a listen on its loopback address, so they are not listed.
    await expect
      .poll(() => query("up == 1", "daemon", "instance"), soon)
      .toEqual([
        `agent ${a.ip}:5051`,
        `agent ${b.ip}:5051`,
        `dns ${b.ip}:8123`,
        `marathon ${a.ip}:8443`,
        `master ${a.ip}:5050`,
        `member ${a.ip}:8443`,
        `proxy ${b.ip}:9090`,
      ]);
    expect(await query("up == 0", "instance")).toEqual([]);
    await expect
      .poll(() => query("mesos_task_cpu_throttled_periods_total > 0", "app_id", "instance"), soon)
      .toEqual([`/shop/web ${b.ip}:5051`]);
    await expect.poll(() => query("mesos_task_oom_kills_total == 1", "app_id"), soon).toEqual(["/shop/hog"]);

    await a.run(`echo '{"id":"/huge","cmd":"true","cpus":999}' | mesolite apply - --no-wait`);
    await expect.poll(() => query('marathon_problem{kind="waiting"}', "id"), soon).toContain("/huge");
    const names = await query('{__name__=~".+"}', "__name__");
    expect(queriedMetrics().filter((name) => !names.includes(name) && !unmeasured.test(name))).toEqual([]);

    expect(await a.run(`mesolite top tasks /shop/web`)).toMatch(/^APP .*\n\/shop\/web .* b +0\.\d\d +0\.05 /);
    expect(await a.run(`mesolite top agents --sort name`)).toMatch(/^MACHINE .*\na .*\nb +1 /);
  },
);
