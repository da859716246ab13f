// A second team leaks memory, fills the disk, forks and floods the API, while the first one serves and releases.
import { eventually } from "../support/eventually.ts";
import type { Program } from "../support/program.ts";
import { boxImage, carelessUser, team, waitMs } from "./cluster.ts";
import { edits } from "./edits.ts";
import type { Random } from "./random.ts";
import { applyEdit } from "./releases.ts";
import { expectNone } from "./transcript.ts";
import type { Trial } from "./trial.ts";

const machineMiB = 2_048;
const site = `services:
  web: { image: "${boxImage}", command: "busybox httpd -f -p 80 -h /etc", init: true, ports: ["8090:80"], mem_reservation: 64m }`;

/** Each mistake, with what its team must be told. */
const mistakes = {
  leak: {
    cmd: `perl -e 'open Z, "/dev/zero"; for (1 .. 100) { unless (fork) { read Z, $page, 50e6; sleep } select undef, undef, undef, 0.3 } sleep'`,
    resourceLimits: { mem: "unlimited" },
    told: "The machine ran out of memory",
  },
  import: {
    cmd: "for i in $(seq 200); do fallocate -l 20M data/$MESOS_TASK_ID-$i; sleep 0.5; done",
    container: { type: "MESOS", volumes: [{ containerPath: "data", named: { name: "import" } }] },
    instances: 1,
    told: "Team disk limit exceeded",
  },
  forks: {
    cmd: "perl -e 'for (1 .. 5000) { $pid = fork; sleep if defined $pid && !$pid } sleep'",
    mem: 256,
    told: "processes and threads",
  },
};

export async function releaseBesideCarelessTeam(trial: Trial, random: Random): Promise<void> {
  const { laptop, servers } = trial.cluster;
  const [{ ip }] = servers;
  const carelessly = (lines: string): string => `export MESOLITE_CONTEXT=${carelessUser}\n${lines}`;
  const get = `curl -fsS -o /dev/null --max-time 30 http://${ip}:8090/hosts`;
  for (const machine of servers) machine.limitMemory(machineMiB);
  laptop.write("site/compose.yaml", site);
  await laptop.run("MESOLITE_CONTEXT=ann mesolite apply site", waitMs);
  await eventually("the site is served", () => laptop.run(get), waitMs);
  const apps = Object.entries(mistakes).map(([name, { told: _told, ...app }]) => ({
    id: `/careless/${name}`,
    cpus: 0.1,
    mem: 32,
    instances: servers.length,
    constraints: [["hostname", "UNIQUE"]],
    ...app,
  }));
  trial.record("# Another team leaks memory, fills the disk, forks and floods the API.");
  const visitor = laptop.start(`for i in $(seq 3000); do ${get} || echo FAILED; sleep 0.2; done`);
  const curl = "curl -ksS --fail-with-body --netrc-file careless.netrc --parallel --parallel-max 50 --max-time 60";
  const url = `https://${ip}:8443/v2/apps`;
  const requests = (count: number): string[] => [
    `${curl} '${url}?embed=apps.tasks&n=[1-${count}]'`,
    `${curl} -X PUT --json '{"cmd":"true","instances":0}' '${url}/careless/a?force=true&n=[1-${count}]'`,
  ];
  const floods: Program[] = [];
  try {
    laptop.write("careless.json", JSON.stringify({ id: "/careless", apps }));
    await laptop.run(carelessly("mesolite apply --no-wait --force careless.json"), waitMs);
    await laptop.run(requests(1).join("\n")); // Refused requests would be a harmless flood.
    floods.push(...requests(1_000_000).map((line) => laptop.start(`exec ${line} > /dev/null 2>&1`)));
    await applyEdit(trial, random, edits["edit-service"]);
    await Promise.all(floods.map((flood) => flood.stop("SIGKILL"))); // They take the share that the team's own commands need.
    for (const [name, { told }] of Object.entries(mistakes)) {
      const history = carelessly(`mesolite history /careless/${name}; mesolite explain /careless/${name}`);
      await eventually(`${name} is told "${told}"`, async () => (await laptop.attempt(history)).output.includes(told), waitMs);
    }
    await trial.expectUnchanged();
    expectNone(visitor.output() === "" ? [] : [{ rule: "outcome", text: `the site was not served: ${visitor.output()}` }]);
  } finally {
    await Promise.all([visitor, ...floods].map((program) => program.stop("SIGKILL")));
    await laptop.attempt(carelessly("mesolite remove -r /careless --force --yes --volumes"), waitMs);
    await laptop.run(`MESOLITE_CONTEXT=ann mesolite remove -r /${team}/site --force --yes`, waitMs);
  }
}
