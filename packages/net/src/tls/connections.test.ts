import { execFile } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, readFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { authentication } from "@mesolite/wire";
import { onTestFinished, expect, test, vi } from "vitest";
import { openLab, tlsOf } from "../../test/lab.ts";
import { fetchText, openUrl } from "../http/open-url.ts";
import { listenHttp } from "../http/listen-http.ts";
import { openLibprocessNode } from "../libprocess/libprocess-node.ts";
import { agentPassword, clusterPassword } from "../tokens/cluster-password.ts";
import { connectTo } from "./connect-to.ts";
import { openAcceptor } from "./acceptor.ts";
import { agentUnit, frameworkUnit } from "./peer-certificate.ts";
import { Tls, tlsFrom, useClusterTls } from "./tls.ts";
import { makeCa, makeSuccessorCa } from "./make-certificates.ts";

const here = ["127.0.0.1", "localhost"];
const login = "mesos.internal.AuthenticateMessage";
const downgrade = { LIBPROCESS_SSL_SUPPORT_DOWNGRADE: "true" };
const lenient = { LIBPROCESS_SSL_VERIFY_SERVER_CERT: "false" };

async function node(tls: Tls | undefined) {
  const messages: string[] = [];
  const notes: string[] = [];
  const opened = await openLibprocessNode({
    host: "127.0.0.1",
    port: 0,
    tls,
    listener: (request, response) => void response.end(`asked ${request.url}`),
    isFromFramework: ({ name }) => name === "ofFramework" || name === login,
    onMessage: ({ from, name }) => messages.push(`${name} from ${from}`),
    onLinkBroken: (pid) => messages.push(`broken ${pid}`),
    onNote: (line) => notes.push(line),
  });
  onTestFinished(() => opened.close(100));
  return { node: opened, messages, notes };
}

/** Runs a program and returns its stdout and stderr combined. */
function run(program: string, ...args: string[]): Promise<string> {
  return new Promise((resolve) => {
    execFile(program, args, { timeout: 10_000 }, (_, out, problems) => resolve(out + problems)).stdin?.end();
  });
}

/** Sets this process's TLS configuration until the test ends. */
function useTls(tls: Tls): void {
  useClusterTls(tls);
  onTestFinished(() => useClusterTls(undefined));
}

test("libprocess messages and HTTP share a TLS port, which OpenSSL can connect to", async () => {
  const lab = openLab();
  const [a, b] = [await node(tlsOf(lab.env(here))), await node(tlsOf(lab.env(here)))];
  a.node.send("master", b.node.pid("slave(1)"), "one", new Uint8Array(300_000));
  b.node.send("slave(1)", a.node.pid("master"), "two", new Uint8Array());
  await vi.waitFor(() => expect([...a.messages, ...b.messages]).toHaveLength(2));
  expect(b.messages).toEqual([`one from ${a.node.pid("master")}`]);
  const ca = lab.write("ca.pem", lab.authority.certificate);
  expect(await run("curl", "-sS", "--cacert", ca, `https://${a.node.address}/x`)).toBe("asked /x");
  expect(await run("openssl", "s_client", "-connect", a.node.address, "-CAfile", ca, "-verify_ip", "127.0.0.1")).toMatch(
    /Verify return code: 0 \(ok\)/,
  );
  expect(await run("curl", "-sS", `http://${a.node.address}/x`)).toBe(
    "This port requires TLS: use https:// instead of http://\n",
  );
  expect(a.notes).toEqual([expect.stringMatching(/^Rejected a connection from 127\.0\.0\.1: the peer does not use TLS/)]);
});

test("SUPPORT_DOWNGRADE allows a rolling migration: such a node talks to peers with and without TLS", async () => {
  const lab = openLab();
  const [old, half, whole] = [
    await node(tlsFrom({})),
    await node(tlsOf(lab.env(here), downgrade)),
    await node(tlsOf(lab.env(here))),
  ];
  const all = [old, half, whole];
  for (const from of all)
    for (const to of all)
      if (from !== to) from.node.send("x", to.node.pid("x"), `${all.indexOf(from)}${all.indexOf(to)}`, new Uint8Array());
  await vi.waitFor(() =>
    expect(all.flatMap(({ messages }) => messages.map((text) => text.slice(0, 2))).sort()).toEqual(["01", "10", "12", "21"]),
  );
  for (const scheme of ["http", "https"])
    expect(await run("curl", "-sSk", `${scheme}://${half.node.address}/x`)).toBe("asked /x");
});

test("an idle link stays up, and breaks when the peer closes", async () => {
  const lab = openLab();
  const [a, b] = [await node(tlsOf(lab.env(here))), await node(tlsOf(lab.env(here)))];
  const pid = b.node.pid("slave(1)");
  a.node.link(pid);
  a.node.send("master", pid, "hello", new Uint8Array());
  await vi.waitFor(() => expect(b.messages).toHaveLength(1));
  expect(a.messages).toEqual([]);
  await b.node.close(100);
  await vi.waitFor(() => expect(a.messages).toEqual([`broken ${pid}`]));
});

test("a client reports verification errors and sends nothing", async () => {
  const lab = openLab();
  const time = { from: new Date(Date.now() - 1e9), until: new Date(Date.now() + 1e9) };
  const otherCa = makeCa({ name: "another CA", ...time });
  const plain = await node(tlsFrom({}));
  const cases: [string, Tls | undefined, RegExp][] = [
    [
      "another's name",
      tlsOf(lab.env(["10.0.0.1"])),
      /the peer's certificate is for IP Address:10\.0\.0\.1, not for 127\.0\.0\.1/,
    ],
    ["too old", tlsOf(lab.env(here, { days: -1 })), /the peer's certificate has expired, or this machine's clock is ahead/],
    ["too young", tlsOf(lab.env(here, { days: 9 })), /not valid yet, or this machine's clock is behind/],
    ["signed by another CA", tlsOf(lab.env(here, { signer: otherCa })), /not signed by a trusted CA/],
    [
      "requires a client certificate",
      tlsOf(lab.env(here), { LIBPROCESS_SSL_REQUIRE_CLIENT_CERT: "1" }),
      /requires a client certificate/,
    ],
    ["speaks no TLS", undefined, /the peer does not use TLS/],
  ];
  useTls(tlsFrom({ MESOLITE_CA_FILE: lab.write("ca.pem", lab.authority.certificate) }));
  for (const [, tls, message] of cases) {
    const { address } = tls ? (await node(tls)).node : plain.node;
    await expect(fetchText(`https://${address}/`)).rejects.toThrow(message);
  }
});

test("a server that requires client certificates accepts clients that have one, over HTTP and libprocess", async () => {
  const lab = openLab();
  const { node: server, messages } = await node(tlsOf(lab.env(here), { LIBPROCESS_SSL_REQUIRE_CLIENT_CERT: "1" }));
  useTls(tlsOf(lab.env(here)));
  expect((await fetchText(`https://${server.address}/y`)).text).toBe("asked /y");
  const [known, unknown] = [await node(tlsOf(lab.env(here))), await node(tlsFrom({ LIBPROCESS_SSL_ENABLED: "1" }))].map(
    ({ node: one, notes }) => ({ one, notes }),
  );
  known?.one.send("a", server.pid("x"), "known", new Uint8Array());
  unknown?.one.send("a", server.pid("x"), "unknown", new Uint8Array());
  await vi.waitFor(() => expect(unknown?.notes[0]).toMatch(/cannot connect to .*requires a client certificate/));
  expect(messages.map((text) => text.split(" ")[0])).toEqual(["known"]);
});

test("with VERIFY_SENDERS, only a framework's message is accepted without a certificate for the sender's address", async () => {
  const lab = openLab();
  const { node: server, messages, notes } = await node(tlsOf(lab.env(here), { LIBPROCESS_SSL_VERIFY_SENDERS: "1" }));
  const validity = { from: new Date(Date.now() - 60_000), until: new Date(Date.now() + 3_600_000), keyType: "ec" } as const;
  const senders = {
    certified: tlsOf(lab.env(here)),
    agentMachine: tlsOf(lab.env(here, { unit: agentUnit })),
    framework: tlsOf(lab.env(["framework.invalid"], { unit: frameworkUnit })),
    otherHost: tlsOf(lab.env(["127.0.0.2"])),
    otherCa: tlsOf(lab.env(here, { signer: makeCa({ name: "other", ...validity }) })),
    expired: tlsOf(lab.env(here, { days: -1 })),
    anonymous: tlsFrom({ LIBPROCESS_SSL_ENABLED: "1" }),
  };
  const accepted: string[] = [];
  for (const [sender, tls] of Object.entries(senders)) {
    useTls(tls);
    for (const [id, name] of [
      ["master", "command"],
      ["master", "ofFramework"],
      ["slave(1)", "report"],
      ["executor", "ofFramework"],
    ]) {
      const headers = { "Libprocess-From": `${id}@127.0.0.1:1` };
      const { status } = await fetchText(`https://${server.address}/x/${name}`, { json: "", headers });
      if (status !== 403) accepted.push(`${sender} ${id}`);
    }
  }
  expect(accepted.filter((line) => !line.endsWith("executor"))).toEqual([
    "certified master",
    "certified master",
    "certified slave(1)",
    "agentMachine slave(1)",
  ]);
  expect(messages).toHaveLength(4 + Object.keys(senders).length);

  // The libprocess library's own connections have a separate parser.
  messages.length = notes.length = 0;
  (await node(senders.anonymous)).node.send("master", server.pid("x"), "forged", new Uint8Array());
  (await node(senders.certified)).node.send("master", server.pid("x"), "real", new Uint8Array());
  await vi.waitFor(
    () => expect([messages.length, notes.join()]).toEqual([1, expect.stringContaining("no valid client certificate")]),
    10_000,
  );
  expect(messages[0]).toMatch(/^real /);
});

test("a framework's certificate receives only a driver's messages, and protects the driver's address", async () => {
  const lab = openLab();
  const master = await node(tlsOf(lab.env(here), { LIBPROCESS_SSL_VERIFY_SENDERS: "1" }));
  const newTls = (): Tls => tlsOf(lab.env(["framework.invalid"], { unit: frameworkUnit }));
  const own = newTls();
  const driver = await node(own);
  const pid = driver.node.pid("scheduler-1");
  master.node.send("master", pid, "offer", new Uint8Array());
  await vi.waitUntil(() => driver.messages.length === 1, 10_000);
  for (const id of ["slave(1)", "master"]) master.node.send("master", driver.node.pid(id), "task", new Uint8Array());
  await vi.waitUntil(() => master.node.stats.dropped === 2, 10_000);
  useTls(own);
  await expect(fetchText(`https://${driver.node.address}/`)).rejects.toThrow("framework.invalid");

  const statuses: number[] = [];
  const loginBody = Buffer.from(authentication.AuthenticateMessage.encode({ pid })).toString();
  for (const tls of [own, newTls(), tlsFrom({ LIBPROCESS_SSL_ENABLED: "1" })])
    for (const [from, name, json] of [
      [pid, "ofFramework", ""],
      ["authenticatee@127.0.0.1:1", login, loginBody],
    ] as const) {
      const headers = { "Libprocess-From": from };
      statuses.push((await fetchText(`https://${master.node.address}/master/${name}`, { json, headers, tls })).status);
    }
  expect(statuses).toEqual([202, 202, 403, 403, 403, 403]);
});

test("a cluster password is not sent to a server with the certificate of an agent machine", async () => {
  const lab = openLab();
  const [master, agent] = [await node(tlsOf(lab.env(here))), await node(tlsOf(lab.env(here, { unit: agentUnit })))];
  useTls(tlsOf(lab.env(here)));
  const password = clusterPassword();
  const get = ({ node: { address } }: typeof agent, secret: string) => fetchText(`https://ann:${secret}@${address}/`);
  await expect(get(agent, password)).rejects.toThrow("is an agent machine");
  expect((await get(master, password)).status).toBe(200);
  expect((await get(agent, agentPassword(password, "127.0.0.1"))).status).toBe(200);
});

test("reloads certificates when their files change", async () => {
  const lab = openLab();
  const [env, next] = [lab.env(["localhost"]), lab.env(here)];
  const notes: string[] = [];
  const tls = tlsOf(env, {}, { info: (line) => notes.push(line), warn: (line) => notes.push(`! ${line}`) });
  const listening = await listenHttp({ host: "127.0.0.1", port: 0, tls, listener: (_, response) => void response.end("ok") });
  onTestFinished(() => listening.close(0));
  useTls(tlsOf(next));
  const ask = (): Promise<string> =>
    fetchText(`https://127.0.0.1:${listening.port}`).then(
      ({ text }) => text,
      (error: Error) => error.message,
    );
  expect(await ask()).toMatch(/is for DNS:localhost/);
  for (const name of ["CERT_FILE", "KEY_FILE"]) copyFileSync(next[`LIBPROCESS_SSL_${name}`]!, env[`LIBPROCESS_SSL_${name}`]!);
  await vi.waitFor(async () => expect(await ask()).toBe("ok"));
  expect(notes).toEqual([expect.stringContaining("reloaded after a change")]);
});

test("limits stalled handshakes in time and number", async () => {
  const notes: string[] = [];
  const entered: Socket[] = [];
  const acceptor = await openAcceptor({
    tls: tlsOf(openLab().env(here)),
    enter: (socket) => entered.push(socket),
    note: (line) => notes.push(line),
    limits: { handshakeMs: 300, waiting: 3 },
  });
  const server = createServer((socket) => acceptor.accept(socket)).listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  const { port } = server.address() as { port: number };
  onTestFinished(() => void server.close());
  let ended = 0;
  const open = (first: number[]): Socket =>
    connect(port, "127.0.0.1", function (this: Socket) {
      if (first.length > 0) this.write(Buffer.from(first));
    })
      .on("close", () => ended++)
      .on("error", () => {})
      .resume();
  for (let i = 0; i < 5; i++) {
    open(i % 2 === 0 ? [] : [0x16, 3, 1]);
    await vi.waitFor(() => expect(ended).toBe(Math.max(0, i - 2)));
  }
  await vi.waitFor(() => expect(ended).toBe(5));
  expect(entered).toEqual([]);
  expect(notes).toContain("3 TLS handshakes are pending; closing the oldest connections");
  expect(notes).toContain("Rejected a connection from 127.0.0.1: the TLS handshake timed out after 0.3 s");
});

test("a client that disconnects without sending data leaks nothing, even where idle links are allowed", async () => {
  const notes: string[] = [];
  const tls = tlsOf(openLab().env(here), downgrade);
  const acceptor = await openAcceptor({
    tls,
    enter: () => {},
    note: (line) => notes.push(line),
    limits: { handshakeMs: 50, waiting: 3 },
  });
  const server = createServer({ allowHalfOpen: true }, (socket) => acceptor.accept(socket)).listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as { port: number };
  const left = new Promise((resolve) => connect(port, "127.0.0.1").on("close", resolve).resume().end());
  const link = connect(port, "127.0.0.1")
    .on("error", () => {})
    .resume();
  await left;
  await new Promise((resolve) => setTimeout(resolve, 100));
  expect([link.destroyed, notes]).toEqual([false, []]);
  acceptor.close();
  await new Promise((resolve) => link.on("close", resolve));
});

test("a keystore also serves as a trust store, as in Java", async () => {
  const lab = openLab();
  const { node: server } = await node(tlsOf(lab.env(here)));
  const { LIBPROCESS_SSL_CERT_FILE: own = "", LIBPROCESS_SSL_KEY_FILE: key = "" } = lab.env(["a"]);
  const ca = lab.write("ca.pem", lab.authority.certificate);
  const pem = lab.write("store.pem", [own, ca, key].map((file) => readFileSync(file, "utf8")).join(""));
  const store = lab.write("store.p12", "");
  await run("openssl", "pkcs12", "-export", "-in", own, "-inkey", key, "-certfile", ca, "-out", store, "-passout", "pass:s");
  const { settings } = tlsFrom({});
  for (const [path, password, isTrusted] of [
    [pem, undefined, true],
    [store, "s", true],
    [pem, undefined, false],
  ] as const) {
    const file = { option: "--ssl_keystore_path", path };
    useTls(new Tls(settings, undefined, { certificate: file, key: file, password, isTrusted }));
    const asked = fetchText(`https://${server.address}/`).then(
      ({ status }) => status,
      (error: Error) => error.message,
    );
    expect(await asked).toEqual(isTrusted ? 200 : expect.stringContaining("not signed by a trusted CA"));
  }
});

test("a client without verification accepts any certificate, as Apache Mesos does by default", async () => {
  const lab = openLab();
  const { node: server } = await node(tlsOf(lab.env(["elsewhere"], { days: -1 })));
  useTls(tlsOf(lab.env(here), lenient));
  expect((await fetchText(`https://${server.address}/`)).status).toBe(200);
});

test("a cancelled connection leaves no socket open", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  onTestFinished(() => void server.close());
  const gone = new Promise((resolve) =>
    server.once("connection", (socket) =>
      socket
        .on("error", () => {})
        .resume()
        .on("close", resolve),
    ),
  );
  const { port } = server.address() as { port: number };
  const done = vi.fn();
  const giveUp = connectTo({ host: "127.0.0.1", port, isSecure: true, timeoutMs: 10_000 }, done, tlsFrom({}));
  await new Promise((resolve) => server.once("connection", resolve));
  giveUp();
  await gone;
  expect(done).not.toHaveBeenCalled();
});

test("a client that disconnects during the handshake is closed immediately, and is not logged", async () => {
  const notes: string[] = [];
  const entered: Socket[] = [];
  const tls = tlsOf(openLab().env(here));
  const acceptor = await openAcceptor({
    tls,
    enter: (socket) => entered.push(socket),
    note: (line) => notes.push(line),
    limits: { handshakeMs: 3_000, waiting: 3 },
  });
  const server = createServer({ allowHalfOpen: true }, (socket) => acceptor.accept(socket)).listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as { port: number };
  const partialHello = Buffer.from([0x16, 3, 1]);
  await new Promise((resolve) => connect(port, "127.0.0.1").on("close", resolve).resume().end(partialHello));
  expect(notes).toEqual([]);

  // After the handshake, a client may still close its side and then read the response.
  const cancel = connectTo({ host: "127.0.0.1", port, isSecure: true, timeoutMs: 5_000 }, () => {}, tls);
  await vi.waitFor(() => expect(entered.map(({ allowHalfOpen }) => allowHalfOpen)).toEqual([true]), 5_000);
  entered[0]?.destroy();
  cancel();
});

test("cross certificates admit clients with an earlier CA, without making that CA trusted", async () => {
  const lab = openLab();
  const validity = { from: new Date(Date.now() - 60_000), until: new Date(Date.now() + 3_600_000) };
  const cas = [{ ...lab.authority, link: "" }];
  while (cas.length < 4)
    cas.unshift(makeSuccessorCa(cas[0], generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey, validity));
  let files = 0;
  /** The numbers count generations back from the newest CA. */
  const machine = (signer: number, trusted: number[], isTrusted = false): Tls => {
    const env = lab.env(here, { signer: cas[signer] });
    const [leaf, key] = [env.LIBPROCESS_SSL_CERT_FILE, env.LIBPROCESS_SSL_KEY_FILE].map((path) => readFileSync(path, "utf8"));
    const file = {
      option: "keystore",
      path: lab.write(`keystore-${++files}`, [leaf, ...cas.slice(signer).map(({ link }) => link), key].join("")),
    };
    const ca = lab.write(`ca-${files}`, trusted.map((age) => cas[age].certificate).join(""));
    const { settings } = tlsOf(env, { LIBPROCESS_SSL_CA_FILE: ca, LIBPROCESS_SSL_VERIFY_SENDERS: "1" });
    return new Tls(settings, undefined, { certificate: file, key: file, isTrusted });
  };
  const send = async (client: Tls, server: Tls): Promise<number> => {
    const { address } = (await node(server)).node;
    useTls(client);
    return (await fetchText(`https://${address}/x/y`, { json: "", headers: { "Libprocess-From": "master@127.0.0.1:1" } })).status;
  };
  for (const isKeystore of [false, true]) {
    for (const trusted of [[0], [1], [3], [0, 1], [1, 0]])
      expect(await send(machine(0, trusted, isKeystore), machine(0, trusted, isKeystore))).toBe(202);
    expect(await send(machine(1, [0, 1], isKeystore), machine(1, [1, 0], isKeystore))).toBe(202);
    expect(await send(machine(1, [1]), machine(0, [0], isKeystore))).toBe(403);
    await expect(send(machine(0, [0], isKeystore), machine(1, [1]))).rejects.toThrow(/certificate/);
  }
});

test("a client learns that its connection was accepted although the handshake is pending", async () => {
  const server = createServer((socket) => socket.on("error", () => {}).resume());
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const accepted = new AbortController();
  const options = {
    tls: tlsOf(openLab().env(here)),
    signal: accepted.signal,
    onAccepted: () => void setImmediate(() => accepted.abort()),
  };
  await expect(openUrl(`https://127.0.0.1:${(server.address() as AddressInfo).port}`, options)).rejects.toThrow(/aborted/);
});
