// The cost of TLS and authentication: the master's CPU time for one small request (GET_HEALTH), over persistent and over new
// connections. Five masters are measured in turn: with and without TLS, with and without passwords, and with an ES256 token such
// as an identity provider issues. The floor is the master without TLS and authentication. The certificates come from `mesolite
// certs`.
//
//   node bench/locks.mjs [--full]
import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Agent, request as plainRequest } from "node:http";
import { Agent as SecureAgent, request as secureRequest } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root } from "../scripts/prepare.mjs";
import { firstRound, line, runDirectly, sized } from "./measure.mjs";
import { eventually, freePorts, startProgram } from "./real-cluster.mjs";

const clients = 8;
const cases = [
  { name: "plain", isSecure: false, isLocked: false },
  { name: "password", isSecure: false, isLocked: true },
  { name: "token", isSecure: false, isLocked: true },
  { name: "TLS", isSecure: true, isLocked: false },
  { name: "TLS and password", isSecure: true, isLocked: true },
];

export async function* run({ full = false } = {}) {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-bench-"));
  const masters = [];
  try {
    execFileSync(join(root, "bin/mesolite"), ["certs", join(directory, "certs")]);
    writeFileSync(join(directory, "credentials"), "ann secret\n", { mode: 0o600 });
    const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    writeFileSync(join(directory, "signs"), privateKey.export({ format: "pem", type: "pkcs8" }), { mode: 0o600 });
    writeFileSync(join(directory, "checks"), publicKey.export({ format: "pem", type: "spki" }));
    const token = execFileSync(join(root, "bin/mesolite"), ["token", "ann", "--key", join(directory, "signs")], {
      encoding: "utf8",
    });
    const logins = { password: `Basic ${btoa("ann:secret")}`, token: `Bearer ${token.trim()}` };
    for (const one of cases) {
      const login = one.isLocked ? (logins[one.name] ?? logins.password) : undefined;
      masters.push({ ...one, login, ...(await startMaster(directory, one, login)) });
    }
    yield* measure(masters, sized(full ? 7 : 3, 1), sized(full ? 20_000 : 6_000, 400));
  } finally {
    for (const { stop } of masters) await stop();
    rmSync(directory, { recursive: true });
  }
}

async function* measure(masters, rounds, count) {
  const kept = masters.map(() => []);
  const fresh = masters.map(() => []);
  for (let round = firstRound; round < rounds; round++)
    for (const [index, master] of masters.entries()) {
      const [byKept, byFresh] = [await cpuOfRequest(master, count, true), await cpuOfRequest(master, count / 4, false)];
      if (round < 0) continue;
      kept[index].push(byKept);
      fresh[index].push(byFresh);
    }
  for (const [index, { name }] of masters.entries()) {
    const floors = (all) => (index === 0 ? [] : all[0]);
    const mark = name === "password" || name === "token" ? { mark: 1.1, markOf: "ratio" } : {};
    yield line({ name: `request, ${name}`, unit: "us", rounds, ...mark, figures: kept[index], floors: floors(kept) });
    yield line({ name: `connection, ${name}`, unit: "us", rounds, figures: fresh[index], floors: floors(fresh) });
  }
}

/** Returns the master's CPU time per request, in microseconds. */
async function cpuOfRequest({ pid, port, ca, isSecure, login }, count, keepAlive) {
  const agent = new (isSecure ? SecureAgent : Agent)({ keepAlive, maxSockets: clients, ca });
  const request = isSecure ? secureRequest : plainRequest;
  const body = '{"type":"GET_HEALTH"}';
  const headers = {
    "Content-Type": "application/json",
    "Content-Length": body.length,
    ...(login && { Authorization: login }),
  };
  const sendRequest = () =>
    new Promise((resolve, reject) => {
      const asked = request({ host: "127.0.0.1", port, path: "/api/v1", method: "POST", agent, headers }, (answer) => {
        if (answer.statusCode !== 200) reject(new Error(`status ${answer.statusCode}`));
        answer.resume().on("end", resolve);
      });
      asked.on("error", reject).end(body);
    });
  let left = count;
  const runClient = async () => {
    while (left-- > 0) await sendRequest();
  };
  const beforeUs = cpuOf(pid);
  await Promise.all(Array.from({ length: clients }, runClient));
  const usedUs = cpuOf(pid) - beforeUs;
  agent.destroy();
  return usedUs / count;
}

/** Returns the CPU time of a process in microseconds. The resolution of 10 ms is enough for thousands of requests. */
function cpuOf(pid) {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8")
    .replace(/^.*\) /, "")
    .split(" ");
  return (Number(fields[11]) + Number(fields[12])) * 10_000;
}

async function startMaster(directory, { name, isSecure, isLocked }, login) {
  const [port] = await freePorts(1);
  const workDir = join(directory, name);
  const flags = [`--work_dir=${workDir}`, "--ip=127.0.0.1", "--no-hostname_lookup", `--port=${port}`];
  const authFlags = isLocked
    ? [
        "--authenticate_http_readwrite",
        `--credentials=${join(directory, "credentials")}`,
        `--http_token_keys=${join(directory, "checks")}`,
      ]
    : [];
  const variables = readFileSync(join(directory, "certs/master.env"), "utf8").trim().replaceAll("'", "").split("\n");
  const env = isSecure ? { ...process.env, ...Object.fromEntries(variables.map((text) => text.split("="))) } : process.env;
  const { pid, stop, check } = startProgram("mesos-master", [...flags, ...authFlags], [], env);
  const master = { pid, port, ca: readFileSync(join(directory, "certs/ca.pem")), isSecure, login, stop };
  await eventually(async () => (await cpuOfRequest(master, 1, false)) >= 0, [{ check }]);
  return master;
}

await runDirectly("locks", import.meta.url, run);
