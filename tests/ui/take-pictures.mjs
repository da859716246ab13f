// Regenerates the screenshots for the README and docs/guides/web-ui.md. Run it with `node tests/ui/take-pictures.mjs`. It needs
// root, Docker, the packages of scripts/setup-debian.sh, a free port 443, and about two minutes.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { chromium } from "playwright-core";
import { importImage } from "../../bench/docker-engine.mjs";
import { checkNode, ensureBuilt, ensureInstalled, root } from "../../scripts/prepare.mjs";

checkNode();
ensureInstalled();
ensureBuilt();

const serves = "i=0; while sleep 2; do i=$((i+1)); echo GET /similar/$i 200; done";
const apps = [
  { id: "/data/store", cmd: serves, cpus: 1, mem: 5632, instances: 5, constraints: [["hostname", "UNIQUE"]] },
  { id: "/edge/gateway", cmd: serves, cpus: 0.1, mem: 32, instances: 8 },
  { id: "/ops/log-shipper", cmd: serves, cpus: 0.01, mem: 8, instances: 24 },
  { id: "/shop/cart", cmd: serves, cpus: 0.1, mem: 32, instances: 4 },
  { id: "/ml/notebook", cmd: serves, cpus: 1, mem: 1024, instances: 0 },
  { id: "/ml/trainer", cmd: "echo the data set is not there >&2; exit 3", cpus: 0.5, mem: 512, backoffSeconds: 5 },
];
const waits = { id: "/shop/recommender", cmd: serves, cpus: 1, mem: 3072, instances: 8, labels: { team: "shop" } };

const image = "mesolite-pictures:1";
const composeFile = (version) => `name: store
x-server: &server
  image: ${image}
  init: true
  command: busybox httpd -f -p 8080 -h /
  expose: [8080]
  healthcheck: { test: "busybox nc 127.0.0.1 8080 </dev/null", interval: 2s }
services:
  web:
    <<: *server
    environment: { VERSION: "${version}" }
    deploy: { replicas: 3 }
    x-mesolite: { expose: { host: shop.example.com, tls: { secret: tls } } }
  db: { <<: *server, volumes: ["orders:/data"] }
volumes: { orders: {} }
`;

const ports = { master: 15050, agent: 15051, marathon: 18080 };
const marathon = `http://127.0.0.1:${ports.marathon}`;
const directory = mkdtempSync(join(tmpdir(), "mesolite-pictures-"));
const program = join(root, "bin/mesolite");
const flags = Object.entries(ports).flatMap(([name, port]) => [`--${name}-port`, String(port)]);
const agents = ["--agents", "8", "--resources", "cpus:4;mem:8192;disk:65536", "--attributes", "rack:r1"];
const daemons = [`--backup_repository=${directory}/backups`, "--backup_passphrase=correct-horse", "--proxy.https_port=443"];
const up = spawn(program, ["up", "--dir", directory, ...flags, ...agents, "--", ...daemons], {
  stdio: ["ignore", "pipe", "inherit"],
});

try {
  await isUp();
  for (const app of apps) await start(app);
  await runs("/data/store", 5);
  await start({ ...waits, constraints: [["rack", "UNLIKE", "r4"]] });
  await runs(waits.id, 6);
  await takePictures();
} finally {
  up.kill("SIGTERM");
  if (up.exitCode === null) await once(up, "exit");
  spawnSync(program, ["down", "--dir", directory], { stdio: "ignore" });
  spawnSync("docker", ["rmi", "--force", image], { stdio: "ignore" });
  rmSync(directory, { recursive: true, force: true });
}

async function isUp() {
  for await (const line of createInterface(up.stdout)) if (line.includes("Mesolite is up")) return void up.stdout.resume();
  throw new Error("mesolite up has exited");
}

async function start(app) {
  const headers = { "Content-Type": "application/json" };
  const response = await fetch(`${marathon}/v2/apps`, { method: "POST", headers, body: JSON.stringify(app) });
  if (!response.ok) throw new Error(`${app.id}: ${await response.text()}`);
}

async function runs(id, instances) {
  for (let tries = 0; tries < 120; tries++) {
    const { app } = await (await fetch(`${marathon}/v2/apps/${id}`)).json();
    if (app.tasksRunning >= instances) return;
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
  throw new Error(`${id} does not have ${instances} running instances after a minute`);
}

async function deployProject() {
  await importImage("/var/run/docker.sock", image, join(directory, "image"), ["/bin/busybox"]);
  const run = (script) => execFileSync("sh", ["-ec", `${script} --marathon ${marathon}`], { cwd: directory, stdio: "inherit" });
  const names = "-subj /CN=shop.example.com -addext subjectAltName=DNS:shop.example.com";
  run(`openssl req -x509 -newkey rsa:2048 -nodes -days 90 ${names} -keyout - 2>/dev/null | ${program} secret set tls`);
  for (const version of [1, 2]) {
    writeFileSync(join(directory, "compose.yaml"), composeFile(version));
    run(`${program} apply`);
  }
  run(`${program} volumes backup /store/db`);
}

async function takePictures() {
  const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox"] });
  try {
    const page = await browser.newPage();
    const take = async (name, height) => {
      await page.setViewportSize({ width: 1280, height });
      await page.waitForTimeout(6000); // Usage figures need two samples.
      // Hide the language switch, because not every machine has a font for the other language's name.
      await page.locator(".rail-foot .choices").evaluate((choices) => (choices.style.visibility = "hidden"));
      await page.screenshot({ path: join(root, "docs/img", `${name}.png`), animations: "disabled" });
    };
    await page.goto(`${marathon}/ui/#/`);
    await take("apps", 600);
    await page.goto(`${marathon}/ui/#/apps/${encodeURIComponent(waits.id)}`);
    await page.getByRole("button", { name: "Preview this change" }).waitFor();
    await take("app", 792);
    await page.getByRole("button", { name: "Preview this change" }).click();
    await page.getByText("fit now").waitFor();
    await take("plan", 560);
    await page.goto(`http://127.0.0.1:${ports.master}/`);
    await take("cluster", 640);
    await deployProject();
    await page.goto(`${marathon}/ui/#/projects/%2Fstore`);
    await take("project", 590);
  } finally {
    await browser.close();
  }
}
