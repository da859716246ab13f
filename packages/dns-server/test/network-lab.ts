/** Machines and containers as network namespaces, with real DNS servers. A veth pair takes the place of WireGuard. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { renameSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished } from "vitest";
import { addNetns } from "../../../tests/support/machines/netns.ts";
import { callSocket, leasedTask, leaseRequest, machineNetwork } from "./network-fixtures.ts";
import { poll, tempDir } from "./test-server.ts";

const dnsProgram = fileURLToPath(new URL("../../../bin/mesolite-dns", import.meta.url));

/** Responds on TCP ports 80 and 81 with the client's address, records the datagrams to port 80, and runs commands. */
const peerProgram = `
const received = new Set();
for (const port of [80, 81]) net.createServer((socket) => socket.on("error", () => {}).end(socket.remoteAddress)).listen(port, "0.0.0.0");
const udp = dgram.createSocket("udp4", (data) => received.add(String(data))).bind(80, () => udp.setBroadcast(true));
const commands = {
  connect: ({ uid = 0, timeoutMs = 10000, ...options }, done) => {
    process.seteuid(uid);
    const socket = net.connect({ port: 80, ...options }).on("data", (data) => done(String(data))).on("error", ({ code }) => done(code));
    socket.setTimeout(timeoutMs, () => (done("timeout"), socket.destroy()));
    setImmediate(() => process.seteuid(0));
  },
  send: ({ host, text, from }, done) => (from ? dgram.createSocket("udp4").bind(0, from) : udp).send(text, 80, host, () => done()),
  received: (_, done) => setImmediate(() => done([...received])),
  relay: (path, done) => net.createServer((socket) => stream.pipeline(socket, net.connect(path), socket, () => {})).listen(5050, "127.0.0.1", done),
};
process.on("disconnect", process.exit).on("message", ({ id, name, argument }) => commands[name](argument, (value) => process.send({ id, value })));`;

export function addPeer() {
  const { name, prefix, remove } = addNetns();
  onTestFinished(() => void remove());
  const start = (args, stdio) => {
    const child = spawn(prefix[0], [...prefix.slice(1), ...args], { stdio, env: { PATH: process.env.PATH } });
    const exited = once(child, "exit");
    const kill = async () => void (child.kill("SIGKILL") && (await exited));
    onTestFinished(kill);
    return { child, kill };
  };
  const { child } = start([process.execPath, "-e", peerProgram], ["ignore", "inherit", "inherit", "ipc"]);
  const waiting = [];
  child.on("message", ({ id, value }) => waiting[id](value));
  const call = (command, argument) =>
    new Promise((resolve) => void child.send({ id: waiting.push(resolve) - 1, name: command, argument }));
  const run = (args, input) => execFileSync(prefix[0], [...prefix.slice(1), ...args], { input, encoding: "utf8", stdio: "pipe" });
  return {
    name,
    start,
    run,
    call,
    ip: (...commands) => run(["ip", "-batch", "-"], commands.join("\n")),
    /** Returns the source address that the server saw, or an error code. */
    connect: (host, options) => call("connect", { host, ...options }),
    send: (host, text, from) => call("send", { host, text, from }),
    received: () => call("received"),
  };
}

/** Returns a peer on a bridge of a machine. */
export function plugIn(machine, bridge, address, macAddress = "02:00:00:00:00:02") {
  const peer = addPeer();
  machine.ip(`link add ${peer.name} up master ${bridge} type veth peer eth0 address ${macAddress} netns ${peer.name}`);
  peer.ip("link set eth0 up", `address add ${address}/24 dev eth0`, `route add default via ${address.replace(/\d+$/, "1")}`);
  return { ...peer, address };
}

export async function addMachine(number, master, settings) {
  const [peer, dir] = [addPeer(), tempDir()];
  peer.run(["sysctl", "-e", "net.ipv4.ip_forward=1", ...settings]);
  const [host, port] = master.address.split(":");
  const relay = createServer((socket) => pipeline(socket, connect(Number(port), host), socket, () => {})).listen(`${dir}/master`);
  onTestFinished(() => void relay.close());
  await peer.call("relay", `${dir}/master`);
  const leaseSocket = `${dir}/leases.sock`;
  const flags = [`--work_dir=${dir}`, `--cluster_network=${dir}/network.json`, `--resolver_dir=${dir}/resolver`];
  const machine = {
    ...peer,
    dir,
    request: (...args) => callSocket(leaseSocket, ...args),
    access: async (from, to) => (await machine.request("GET", `/access?from=${from}&to=${to}`)).body.reason,
    configure(fields) {
      writeFileSync(`${dir}/draft`, JSON.stringify(machineNetwork(number, { leaseSocket, ...fields })));
      renameSync(`${dir}/draft`, `${dir}/network.json`);
    },
    async startDns() {
      const others = ["--master=127.0.0.1:5050", "--ip=127.0.0.1", "--resolv_conf=/dev/null", "--logging_level=WARNING"];
      machine.killDns = peer.start([dnsProgram, ...flags, ...others], "inherit").kill;
      await poll(() => machine.request("GET", "/leases")).toMatchObject({ status: 200 });
    },
    cleanUp: () => peer.run([dnsProgram, ...flags, "--cleanup"]),
    async addContainer(id, networks, fields) {
      const { body: lease } = await machine.request("PUT", `/leases/${id}`, leaseRequest(id, networks, fields));
      expect(lease).toMatchObject({ containerId: id });
      const container = plugIn(machine, "mesh0", lease.address, lease.macAddress);
      const task = leasedTask(lease, number);
      master.state.tasks.push(task);
      master.send({ type: "TASK_ADDED", task_added: { task } });
      await Promise.all([machine.request("POST", `/leases/${id}/started`), container.received()]);
      return container;
    },
  };
  machine.configure();
  await machine.startDns();
  return machine;
}
