import { once } from "node:events";
import { request } from "node:http";
import { connect, Socket } from "node:net";
import { text } from "node:stream/consumers";
import { challengesOf, type Realm, secretsOf } from "@mesolite/http-api";
import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { startServer } from "../server-context.ts";

interface Setup {
  readonly trustedClients?: readonly string[];
  readonly realms?: readonly Realm[];
  readonly authenticatesMessages?: boolean;
  readonly peer?: string;
}

/** Starts a daemon on loopback, to which every client appears to have this address. A request's path is its realm. */
async function daemonSeeing(
  address: string | undefined,
  { trustedClients, realms, authenticatesMessages = false, peer }: Setup = {},
) {
  const spy = vi.spyOn(Socket.prototype, "_getpeername").mockReturnValue({ address });
  onTestFinished(() => spy.mockRestore());
  const [logged, messages]: [string[], string[]] = [[], []];
  const log = { ...silentLog, warn: (line: string) => void logged.push(line) };
  const daemon = await startServer(
    { name: "echo", subject: "Echo", tls: { listens: false }, trustedClients, log },
    async (server) => {
      const authenticator = server.authenticator(
        realms && {
          realms: new Set(realms),
          secrets: secretsOf(new Map([["ann", "a"]])),
          refusal: challengesOf("master", false),
        },
      );
      const listener = (incoming, response) =>
        response.writeHead(authenticator.enter(incoming, incoming.url.slice(1)).refusal?.status ?? 200).end();
      const node = await server.listenLibprocess(
        { ip: "127.0.0.1", port: 0, advertiseIp: "127.0.0.1" },
        {
          listener,
          authenticatesMessages,
          isPeer: (host) => host === peer,
          isProcess: () => false,
          messageNames: new Set(),
          isFromFramework: () => false,
          onMessage: () => {},
          isAuthenticationProcess: () => true,
          onAuthenticationMessage: ({ name }) => void messages.push(name),
          onLinkBroken: () => {},
        },
      );
      const onConnect = ({ socket }) => void socket.end("HTTP/1.1 200 OK\r\n\r\n");
      const flags = { address: "--ip", port: "--port" };
      return { url: "", ports: [node.port, await server.listenHttp({ host: "127.0.0.1", port: 0, flags, onConnect }, listener)] };
    },
  );
  onTestFinished(() => daemon.stop());
  const [port, httpPort] = daemon.ports;
  const status = async (path: string, auth?: string, to = port): Promise<number> =>
    (await once(request({ host: "127.0.0.1", port: to, path, auth, agent: false }).end(), "response"))[0].resume().statusCode;
  const send = (head: string, to = port): Promise<string> => text(connect(to!, "127.0.0.1").end(`${head}\r\nHost: a\r\n\r\n`));
  /** Returns the messages that arrive, of one from an HTTP library and one from libprocess. */
  const delivered = async (): Promise<string[]> => {
    await send("POST /p/Http HTTP/1.1\r\nLibprocess-From: a@10.0.0.1:1\r\nContent-Length: 0");
    await send(
      "POST /p/Native HTTP/1.1\r\nUser-Agent: libprocess/a@10.0.0.1:1\r\nLibprocess-From: a@10.0.0.1:1\r\nContent-Length: 0",
    );
    return messages;
  };
  return { status, send, delivered, httpPort, logged };
}

test.each([
  "127.0.0.9",
  "::1",
  "10.1.2.3",
  "172.31.0.1",
  "::ffff:192.168.1.1",
  "100.64.0.1",
  "169.254.0.9",
  "fd00::1",
  "fe80::1%eth0",
])("serves %s without authentication", async (address) => {
  const { status, delivered, httpPort } = await daemonSeeing(address);
  expect([await status("/readwrite"), await status("/readwrite", undefined, httpPort)]).toEqual([200, 200]);
  expect(await delivered()).toEqual(["Http", "Native"]);
});

// A client that resets its connection at once has no address.
test.each(["203.0.113.9", "172.32.0.1", "::ffff:203.0.113.9", "2001:db8::1", "64:ff9b::10.0.0.1", undefined])(
  "refuses every request, tunnel and message of %s, and names the flag",
  async (address) => {
    const { send, delivered, httpPort, logged } = await daemonSeeing(address);
    const refusal = /^HTTP\/1.1 403 [^]*--trusted_clients/;
    expect(await send("GET /none HTTP/1.1")).toMatch(refusal);
    expect(await send("GET /none HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: tcp", httpPort)).toMatch(refusal);
    expect(await send("CONNECT a:1 HTTP/1.1", httpPort)).toMatch(refusal);
    expect(await delivered()).toEqual([]);
    expect(logged[0]).toContain("--trusted_clients");
  },
);

test("serves the listed ranges", async () => {
  const { status, delivered } = await daemonSeeing("::ffff:203.0.113.9", { trustedClients: ["2001:db8::/32", "203.0.113.0/24"] });
  expect([await status("/readwrite"), await delivered()]).toEqual([200, ["Http", "Native"]]);
});

test("with partial authentication, a public address reaches only what asks for a password", async () => {
  const { status, delivered } = await daemonSeeing("203.0.113.9", { realms: ["readwrite"] });
  expect([await status("/readwrite", "ann:a"), await status("/readwrite"), await status("/none")]).toEqual([200, 401, 200]);
  for (const path of ["/readonly", "/scheduler", "/executor"]) expect(await status(path, "ann:a")).toBe(403);
  expect(await delivered()).toEqual([]);
});

test.each([{ authenticatesMessages: true }, { peer: "203.0.113.9" }])("%j admits messages, but no requests", async (setup) => {
  const { status, delivered } = await daemonSeeing("::ffff:203.0.113.9", setup);
  expect([await status("/readwrite"), await delivered()]).toEqual([403, ["Http", "Native"]]);
});
