// @module-tag slow
// Runs the first block of every guide and operations page on a cluster from `mesolite init`. A deployer runs the guides from a
// laptop. The administrator runs the other pages there, or on the master machine if they use sudo.
import { readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { importBoxImage, importImages } from "../acceptance/images.ts";
import { docker, importNginxImage } from "../docker/image.ts";
import { eventually } from "../support/eventually.ts";
import { openTestMachines, parseInitOutput, type TestMachine, type TestMachines } from "../support/machines/cluster-machines.ts";
import { onMachineWith } from "../support/needs.ts";
import { repository } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { readPage } from "./markdown.ts";

/** These pages install packages, so tests/debian runs them. */
const installingPages = ["install.md", "production.md", "upgrade.md"];
/** Pages whose `sh` blocks continue the first one. */
const walkthroughs = ["docs/guides/load-balancing.md"];

const web = {
  id: "/shop/web",
  cmd: "exec python3 -u -m http.server $PORT0",
  instances: 2,
  cpus: 0.1,
  mem: 64,
  expose: { host: "web.example.com" },
};

/** Shell lines that provide what a page expects the reader to have. */
const preparations: Record<string, string> = {};
let scratch: ReturnType<typeof scratchDir> | undefined;
let machines: TestMachines<"m1" | "w1" | "laptop">;

const programs = ["docker", "zookeeper", "curlAndJq", "dig", "postgresql", "redis", "nginx", "wireguard", "busybox"] as const;
const { beforeAll, afterAll } = onMachineWith("root", "netns", "cgroups", ...programs);

async function provision(machine: TestMachine, ip: string): Promise<void> {
  await machine.powerOff();
  await machine.boot(ip);
  await machine.install();
  await machine.run(`ip route add default dev eth0; printf '127.0.0.1 localhost\n${ip} ${machine.name}\n' > /etc/hosts`);
  machine.resources = "cpus:16;mem:16384";
  const socket = await machine.startEngine();
  for (const tag of ["nginx:1.27", "nginx:1.28"]) importNginxImage(socket, tag);
  importBoxImage(socket);
  docker(socket, "tag", "box:debian", "busybox");
  if (machine.name === "laptop") return;
  importImages(socket);
  // The manual mounts the data directory of the official image.
  const changes = [
    "--change=ENV PGDATA=/var/lib/postgresql/data PGHOST=/tmp",
    "--change=CMD chown shop $PGDATA && exec setpriv --reuid=shop --regid=shop --clear-groups sh /start",
  ];
  docker(socket, "commit", ...changes, docker(socket, "create", "postgres:debian"), "postgres:15");
  docker(socket, "tag", "redis:debian", "redis:7");
}

beforeAll(async () => {
  scratch = scratchDir("manual");
  machines = await openTestMachines({ directory: scratch.path, names: ["m1", "w1", "laptop"], network: "10.0.0" });
  const { m1, w1, laptop } = machines.byName;
  await Promise.all([provision(m1, "10.0.0.1"), provision(w1, "10.0.0.2"), provision(laptop, "10.0.0.100")]);
  const { login, password, agentToken } = parseInitOutput(await m1.setUp("init"));
  const logIn = (user: string, secret: string): string =>
    `echo ${secret} | ${login} --name ${user} --principal ${user} --password-stdin`;
  await Promise.all([w1.setUp(`join ${agentToken}`), ...[m1, laptop].map((machine) => machine.run(logIn("admin", password)))]);
  await laptop.run("mesolite team add shop");
  const deployer = await laptop.json<{ password: string }>("mesolite user add dana --role deployer --group /shop --json");
  const ci = await laptop.json<{ token: string }>("mesolite token create ci --team shop --json");
  const variables = `export CLUSTER_URL=https://10.0.0.1:8443 CLUSTER_CA_HASH=${login.split(" ").at(-1)}; unset MESOLITE_CONTEXT`;
  preparations["docs/guides/contexts.md"] = `${variables}; export MESOLITE_PRINCIPAL=dana MESOLITE_SECRET=${deployer.password}`;
  preparations["docs/guides/deploy-from-ci.md"] =
    `${variables}; export MESOLITE_TOKEN=${ci.token}; echo 'services: { site: { image: "nginx:1.27" } }' > compose.yaml`;
  await eventually("the deployer logs in", () => laptop.run(logIn("dana", deployer.password)));
  await eventually("the deployer starts an app", () => laptop.run(`echo '${JSON.stringify(web)}' | mesolite apply -`));
}, 600_000);

afterAll(async () => {
  await machines?.close();
  scratch?.remove();
});

function pagesIn(section: string): readonly string[] {
  const names = readdirSync(`${repository}/docs/${section}`).filter((name) => !installingPages.includes(name));
  return names.map((name) => `docs/${section}/${name}`);
}

/** With MESOLITE_TEST_OUTPUT=1, prints the output, so that it can be compared with the page. */
async function runPage(page: string, user: "dana" | "admin"): Promise<void> {
  const { blocks } = readPage(page);
  expect(blocks[0]?.language, "the language of the first block").toBe("sh");
  const steps = walkthroughs.includes(page) ? blocks.filter(({ language }) => language === "sh") : blocks.slice(0, 1);
  const code = steps.map((step) => step.code).join("\n");
  const machine = user === "admin" && code.includes("sudo ") ? machines.byName.m1 : machines.byName.laptop;
  const { status, output } = await machine.attempt(
    `mkdir -p ${page}; cp -a .config ${page}.config; cd ${page}
export XDG_CONFIG_HOME=$PWD.config MESOLITE_CONTEXT=${user}
sudo() { "$@"; }
exec < /dev/null
${preparations[page] ?? ""}
${code}`,
  );
  if (process.env["MESOLITE_TEST_OUTPUT"]) console.log(`==> ${page}\n${output}`);
  expect(status, output).toBe(0);
}

// A page changes the cluster, so it cannot be retried.
describe("guides", { retry: 0, timeout: 200_000 }, () => {
  test.concurrent.for(pagesIn("guides"))("%s", (page) => runPage(page, "dana"));
});

describe("operations", { retry: 0, timeout: 200_000 }, () => {
  test.for(pagesIn("operations"))("%s", (page) => runPage(page, "admin"));
});
