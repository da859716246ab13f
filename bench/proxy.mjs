// Measures `mesolite proxy` with its default flags, which include the access log and the metrics.
//
// `requests`, `requests, TLS`: CPU time of the proxy per request, and the 99th percentile of the latency, with 1 KB responses, 50
// keep-alive HTTP/1.1 connections and 100 routes of two instances each. Floor: Traefik 3. HAProxy shows the limit. Both are found
// on PATH, and run without access log and metrics.
// `HTTP/2`, `gRPC`: the same over TLS with 10 connections of 5 streams. A gRPC call has 1 KB in each direction, and one h2c instance.
// `upload`: the time for 100 MB over HTTP/2 at a round trip of 100 ms.
// `10000 routes`: resident memory after the same load. Floor: 100 routes. `allRoutesUsed` is the memory after one more request to
// every route, which leaves an idle connection for each.
// `10000 routes, change`: CPU time for each change of a route, at 200 changes a second. Floor: 100 routes.
//
//   node bench/proxy.mjs [--full] [requests] [http2] [grpc] [upload] [routes]
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { makeCa, makeCertificate } from "../packages/net/dist/tls/make-certificates.js";
import { firstRound, inTurn, line, median, runDirectly, sized } from "./measure.mjs";
import { cpuUs, residentMB } from "./process-memory.mjs";
import { sendStreams, startGrpcBackend, startUploadBackend, upload } from "./proxy-http2.mjs";
import { hostOf, sendRequests, startBackend } from "./proxy-load.mjs";
import { eventually, freePorts, startProgram } from "./real-cluster.mjs";

const routeCount = 100;

export async function* run({ full, words = [] }) {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-bench-"));
  const backends = [await startBackend(), await startBackend()];
  const special = { grpc: await startGrpcBackend(), upload: await startUploadBackend() };
  const wants = (word) => words.length === 0 || words.includes(word);
  const setup = { dir, special, backendPorts: backends.map(({ port }) => port), ...writeCertificate(dir) };
  const size = { count: sized(full ? 100_000 : 20_000), rounds: sized(full ? 7 : 3, 1) };
  const running = [];
  const start = async (launch, routes = routeCount) => {
    const [port, httpsPort] = await freePorts(2);
    const program = await launch({ ...setup, port, httpsPort }, routes);
    if (!program) return undefined;
    running.push(program);
    await eventually(() => sendRequests({ port, count: 1, routes: 1, firstRoute: routes - 1, connections: 1 }), [program]);
    return { ...program, port, httpsPort };
  };
  try {
    const { ca } = setup;
    const pair = { ours: await start(startMesolite), traefik: await start(startTraefik) };
    if (wants("requests")) {
      const proxies = { ...pair, haproxy: await start(startHaproxy) };
      yield await requests("requests", proxies, size, undefined);
      yield await requests("requests, TLS", proxies, size, ca);
    }
    if (wants("http2")) yield await requests("HTTP/2", pair, size, ca, sendStreams);
    if (wants("grpc")) yield await requests("gRPC", pair, size, ca, (load) => sendStreams({ ...load, isGrpc: true }));
    if (wants("upload")) {
      const through = (proxy) => proxy && (() => upload({ port: proxy.httpsPort, ca, bytes: sized(100e6), roundTripMs: 100 }));
      const sides = { ours: through(pair.ours), floor: through(pair.traefik) };
      yield await inTurn({ name: "upload", unit: "ms", rounds: size.rounds, mark: 1, markOf: "ratio", ...sides });
    }
    if (wants("routes")) yield* manyRoutes(await start(startMesolite, sized(10_000)), await start(startMesolite), size);
  } finally {
    for (const program of running) await program.stop();
    for (const backend of [...backends, ...Object.values(special)]) backend.close();
    rmSync(dir, { recursive: true, force: true });
  }
}

async function requests(name, proxies, { count, rounds }, ca, send = sendRequests) {
  const results = { ours: [], traefik: [], haproxy: [] };
  for (let round = firstRound; round < rounds; round++) {
    for (const [key, proxy] of Object.entries(proxies)) {
      if (!proxy) continue;
      const beforeUs = cpuUs(proxy.pid);
      const latenciesMs = await send({ port: ca ? proxy.httpsPort : proxy.port, ca, count, routes: routeCount });
      const p99Ms = latenciesMs.sort((a, b) => a - b)[Math.floor(count * 0.99)];
      if (round >= 0) results[key].push({ us: (cpuUs(proxy.pid) - beforeUs) / count, p99Ms });
    }
  }
  const figures = (key, field) => results[key].map((result) => result[field]);
  const summary = (key, field) => (proxies[key] ? Number(median(figures(key, field)).toPrecision(3)) : "not on PATH");
  return {
    ...line({
      name,
      unit: "us",
      rounds,
      mark: 1,
      markOf: "ratio",
      figures: figures("ours", "us"),
      floors: figures("traefik", "us"),
    }),
    traefik: summary("traefik", "us"),
    ...("haproxy" in proxies && { haproxy: summary("haproxy", "us") }),
    p99Ms: Object.fromEntries(Object.keys(proxies).map((key) => [key, summary(key, "p99Ms")])),
  };
}

async function* manyRoutes(large, small, { count, rounds }) {
  const memory = (proxy) => async () => {
    await sendRequests({ port: proxy.port, count, routes: routeCount });
    return residentMB(proxy.pid);
  };
  const loaded = await inTurn({ name: "10000 routes", unit: "MB", rounds, mark: 150, ours: memory(large), floor: memory(small) });
  const changes = sized(1_000);
  let moved = 20_000;
  const change = (proxy) => async () => {
    const beforeUs = cpuUs(proxy.pid);
    for (let i = 0; i < changes; i++) {
      proxy.moveRoute(++moved);
      await sleep(5);
    }
    await eventually(() => sendRequests({ port: proxy.port, count: 1, routes: 1, firstRoute: moved, connections: 1 }), [proxy]);
    return (cpuUs(proxy.pid) - beforeUs) / changes;
  };
  const changed = await inTurn({
    name: "10000 routes, change",
    unit: "us",
    rounds,
    mark: 2,
    markOf: "ratio",
    ours: change(large),
    floor: change(small),
  });
  await sendRequests({ port: large.port, count: sized(10_000), routes: sized(10_000) });
  yield { ...loaded, allRoutesUsed: Math.round(residentMB(large.pid)) };
  yield changed;
}

function writeCertificate(dir) {
  const validity = { from: new Date(Date.now() - 3_600_000), until: new Date(Date.now() + 86_400_000), keyType: "ec" };
  const authority = makeCa({ name: "Benchmark CA", ...validity });
  const { certificate, key } = makeCertificate(authority, { name: "bench", hosts: ["*.bench.test"], ...validity });
  const pemFile = join(dir, "certificate.pem");
  writeFileSync(pemFile, `${certificate}\n${key}`, { mode: 0o600 });
  return { ca: authority.certificate, pemFile };
}

/** Returns a service in the form of the watch stream. */
function serviceChange(index, backendPorts, route = index) {
  const id = `/bench/app${index}`;
  const options = { portIndex: 0, groups: ["external"], sticky: false, redirectToHttps: false, hsts: false };
  const definition = {
    id,
    dnsName: `app${index}.bench.mesolite.internal`,
    ports: [{ name: "http", protocols: ["tcp"], vips: [] }],
    routes: [{ host: hostOf(route), path: "/", ...options, ...(route === "grpc" && { protocol: "grpc" }) }],
    listeners: [],
  };
  const endpoints = backendPorts.map((hostPort, i) => {
    const instanceId = `bench_app${index}.instance-6f1c2a34-8d2e-11f1-9b1a-02420a00000${i}`;
    const place = { agentId: `0b5c1e6a-71d4-4c0b-9a53-5d1f0c9e7a21-S${index % 1000}`, host: "127.0.0.1", ipAddress: "127.0.0.1" };
    return { id: `${instanceId}._app.1`, instanceId, state: "serving", weight: 1, ...place, ports: [{ hostPort }] };
  });
  return { id, definition, endpoints, removedEndpoints: [] };
}

/** Starts the proxy, and a server that stands in for Marathon's watch stream. */
async function startMesolite({ dir, port, httpsPort, backendPorts, special, pemFile }, routes) {
  let stream;
  let revision = 0;
  const send = (event) => stream?.write(`${JSON.stringify(event)}\n`);
  const update = (services) => send({ type: "update", revision: ++revision, services, removedServices: [] });
  const marathon = createServer((request, response) => {
    if (request.method !== "GET") return response.writeHead(204).end();
    stream = response.writeHead(200, { "Content-Type": "application/x-ndjson" });
    send({ type: "subscribed", watchId: "bench", frameworkId: "bench" });
    for (let first = 0; first < routes; first += 50)
      update(Array.from({ length: 50 }, (_, i) => serviceChange(first + i, backendPorts)));
    update(Object.entries(special).map(([name, backend], i) => serviceChange(routes + 1 + i, [backend.port], name)));
    send({ type: "synced" });
  });
  await once(marathon.listen(0, "127.0.0.1"), "listening");
  const heartbeats = setInterval(() => send({ type: "heartbeat" }), 1_000);
  const program = startProgram("mesolite-proxy", [
    `--marathon=http://127.0.0.1:${marathon.address().port}`,
    `--work_dir=${dir}/proxy${port}`,
    "--ip=127.0.0.1",
    `--port=${port}`,
    `--https_port=${httpsPort}`,
    "--admin_port=0",
    `--default_certificate=${pemFile}`,
  ]);
  return {
    ...program,
    /** Gives one more service a new host. */
    moveRoute: (route) => update([serviceChange(routes, backendPorts, route)]),
    async stop() {
      await program.stop();
      clearInterval(heartbeats);
      marathon.close().closeAllConnections();
    },
  };
}

function startTraefik({ dir, port, httpsPort, backendPorts, special, pemFile }, routes) {
  const http = { routers: {}, services: {} };
  for (const i of [...Array(routes).keys(), ...Object.keys(special)]) {
    const [scheme, ports] = [i === "grpc" ? "h2c" : "http", special[i] ? [special[i].port] : backendPorts];
    const router = { rule: `Host(\`${hostOf(i)}\`)`, service: `app${i}` };
    http.routers[`plain${i}`] = { ...router, entryPoints: ["plain"] };
    http.routers[`secure${i}`] = { ...router, entryPoints: ["secure"], tls: {} };
    http.services[`app${i}`] = {
      loadBalancer: { servers: ports.map((backend) => ({ url: `${scheme}://127.0.0.1:${backend}` })) },
    };
  }
  const file = join(dir, "traefik.yml");
  writeFileSync(file, JSON.stringify({ http, tls: { certificates: [{ certFile: pemFile, keyFile: pemFile }] } }));
  return startPeer("traefik", [
    "--global.checkNewVersion=false",
    "--global.sendAnonymousUsage=false",
    `--entryPoints.plain.address=127.0.0.1:${port}`,
    `--entryPoints.secure.address=127.0.0.1:${httpsPort}`,
    `--providers.file.filename=${file}`,
  ]);
}

function startHaproxy({ dir, port, httpsPort, backendPorts, pemFile }, routes) {
  const servers = backendPorts.map((backend) => `  server s${backend} 127.0.0.1:${backend}`);
  const lines = [
    "global\n  maxconn 4000",
    "defaults\n  mode http\n  option forwardfor\n  http-reuse always\n  timeout connect 2s\n  timeout client 60s\n  timeout server 60s",
    `frontend all\n  bind 127.0.0.1:${port}\n  bind 127.0.0.1:${httpsPort} ssl crt ${pemFile}\n  use_backend %[req.hdr(host),lower]`,
    ...Array.from({ length: routes }, (_, i) => [`backend ${hostOf(i)}`, ...servers].join("\n")),
  ];
  const file = join(dir, "haproxy.cfg");
  writeFileSync(file, `${lines.join("\n")}\n`);
  return startPeer("haproxy", ["-db", "-f", file]);
}

/** Returns undefined if the program is not on PATH. */
function startPeer(name, flags) {
  if (!(process.env.PATH ?? "").split(":").some((dir) => existsSync(join(dir, name)))) return undefined;
  const child = spawn(name, flags, { stdio: ["ignore", "ignore", "inherit"] });
  const exited = once(child, "exit");
  return {
    pid: child.pid,
    check() {
      if (child.exitCode !== null) throw new Error(`${name} exited with status ${child.exitCode}`);
    },
    async stop() {
      child.kill("SIGKILL");
      await exited;
    },
  };
}

await runDirectly("proxy", import.meta.url, run);
