import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { connect, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { createHttpApp, textResponse } from "@mesolite/net";
import { getGlobalDispatcher, MockAgent, setGlobalDispatcher } from "undici";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { serve, serveRaw } from "../../test/servers.ts";
import { agentFilesProxy } from "./agent-files-proxy.ts";

const bugs: unknown[] = [];
afterEach(() => expect(bugs.splice(0)).toEqual([]));

/** @returns the proxy's address */
async function proxyTo(...parts: Parameters<typeof agentFilesProxy>): Promise<string> {
  const app = createHttpApp({
    errorPage: (error) => textResponse(error.status, error.message),
    onBug: (error) => bugs.push(error),
  });
  app.route("GET", "/agents/:agentId/files/:operation", agentFilesProxy(...parts));
  return `http://${await serve(app.listener)}`;
}

test("forwards a read with its query, headers and status", async () => {
  const requests: string[] = [];
  const agent = await serve((request, response) => {
    requests.push(`${request.method} ${request.url}`);
    response.writeHead(request.url?.startsWith("/files/read") ? 200 : 404, {
      "Content-Type": "text/x-test",
      "Content-Disposition": 'attachment; filename="f"',
      "X-Own": "1",
    });
    response.end("body");
  });
  const proxy = await proxyTo((id) => (id === "A" ? agent : undefined));
  const answer = await fetch(`${proxy}/agents/A/files/read?path=/x%20y&offset=0`);
  expect([answer.status, await answer.text()]).toEqual([200, "body"]);
  expect(["content-type", "content-disposition", "x-own"].map((name) => answer.headers.get(name))).toEqual([
    "text/x-test",
    'attachment; filename="f"',
    null,
  ]);
  expect((await fetch(`${proxy}/agents/A/files/browse?path=/`)).status).toBe(404);
  expect((await fetch(`${proxy}/agents/A/files/download?path=/z`, { method: "HEAD" })).status).toBe(404);
  expect(requests).toEqual([
    "GET /files/read?path=%2Fx+y&offset=0",
    "GET /files/browse?path=%2F",
    "HEAD /files/download?path=%2Fz",
  ]);
  expect((await fetch(`${proxy}/agents/B/files/read`)).status).toBe(404);
  expect((await fetch(`${proxy}/agents/A/files/debug`)).status).toBe(404);
});

test("streams a download, and cancels it when the client disconnects", async () => {
  let left: Promise<unknown> | undefined;
  const agent = await serve((_request, response) => {
    left = once(response, "close");
    response.writeHead(200).write("first");
  });
  const proxy = await proxyTo(() => agent);
  const leave = new AbortController();
  const { body } = await fetch(`${proxy}/agents/A/files/download?path=/large`, { signal: leave.signal });
  const piece = await body?.getReader().read();
  expect(new TextDecoder().decode(piece?.value)).toBe("first");
  leave.abort();
  await left;
});

test("aborts the response when the agent disconnects, so that it does not look complete", async () => {
  const agent = await serve((_request, response) => {
    response.writeHead(200).write("first", () => response.destroy());
  });
  const proxy = await proxyTo(() => agent);
  await expect(fetch(`${proxy}/agents/A/files/download?path=/large`).then((answer) => answer.text())).rejects.toThrow();
});

test("bypasses the global dispatcher, which may treat a truncated response as complete", async () => {
  const agent = await serve((_request, response) => void response.end("body"));
  const proxy = await proxyTo(() => agent);
  const previous = getGlobalDispatcher();
  const offline = new MockAgent();
  offline.disableNetConnect();
  setGlobalDispatcher(offline);
  onTestFinished(() => setGlobalDispatcher(previous));
  const [answer] = (await once(get(`${proxy}/agents/A/files/read`), "response")) as [IncomingMessage];
  expect([answer.statusCode, await text(answer)]).toEqual([200, "body"]);
});

test("returns a descriptive 502 if the agent lookup or connection fails", async () => {
  const unknown = await fetch(`${await proxyTo(() => Promise.reject(new Error("no master")))}/agents/A/files/read`);
  expect([unknown.status, await unknown.text()]).toEqual([502, "Failed to look up the address of agent A: no master"]);
  const gone = await fetch(`${await proxyTo(() => "127.0.0.1:1")}/agents/A/files/read`);
  expect([gone.status, await gone.text()]).toEqual([502, expect.stringMatching(/^The agent at 127.0.0.1:1 did not respond: /)]);
});

test("cancels the request to the agent if the client disconnects before the response", async () => {
  let left: Promise<unknown> | undefined;
  const agent = await serve((_request, response) => void (left = once(response, "close")));
  const proxy = await proxyTo(() => agent);
  const leave = new AbortController();
  const answer = fetch(`${proxy}/agents/A/files/browse?path=/long`, { signal: leave.signal });
  answer.catch(() => {});
  await vi.waitFor(() => expect(left).toBeDefined());
  leave.abort();
  await expect(answer).rejects.toThrow("aborted");
  await left;
});

const quick = { headersMs: 100, bodyMs: 100 };
const head = "HTTP/1.1 200 OK\r\n";

test.each([
  ["closes without a response", (socket) => socket.end()],
  ["closes within the status line", (socket) => socket.end("HTTP/1.1 2")],
  ["never responds", () => {}],
  ["stalls within its headers", (socket) => socket.write(`${head}Content-Type: a`)],
  ["does not speak HTTP", (socket) => socket.write("220 mail.example ESMTP\r\n\r\n")],
  ["sends an invalid Content-Length", (socket) => socket.write(`${head}Content-Length: many\r\n\r\nx`)],
  ["sends two Content-Length headers", (socket) => socket.write(`${head}Content-Length: 1\r\nContent-Length: 2\r\n\r\nxy`)],
  ["sends oversized headers", (socket) => socket.write(`${head}${"X-Long: 0123456789\r\n".repeat(10_000)}`)],
  ["switches protocols", (socket) => socket.write("HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n")],
  ["sends an invalid header value", (socket) => socket.end(`${head}Content-Type: \u0001\r\nContent-Length: 0\r\n\r\n`)],
] as [string, (socket: Socket) => void][])("returns a 502 with the address of an agent that %s", async (_, act) => {
  const agent = await serveRaw(act);
  const answer = await fetch(`${await proxyTo(() => agent, quick)}/agents/A/files/read`);
  expect([answer.status, await answer.text()]).toEqual([502, expect.stringMatching(`^The agent at ${agent} .*: .`)]);
});

test.each([
  ["closes before its Content-Length", (socket) => socket.end(`${head}Content-Length: 9\r\n\r\nfirst`)],
  ["stalls in the middle", (socket) => socket.write(`${head}Content-Length: 9\r\n\r\nfirst`)],
  ["sends malformed chunks", (socket) => socket.write(`${head}Transfer-Encoding: chunked\r\n\r\n5\r\nfirst\r\nzz\r\n`)],
] as [string, (socket: Socket) => void][])(
  "aborts the response of an agent that %s, so that it does not look complete",
  async (_, act) => {
    const agent = await serveRaw(act);
    await expect(
      fetch(`${await proxyTo(() => agent, quick)}/agents/A/files/download`).then((answer) => answer.text()),
    ).rejects.toThrow("terminated");
  },
);

test("discards data that an agent sends beyond its Content-Length", async () => {
  const next = `${head}Content-Length: 5\r\n\r\nfalse`;
  const agent = await serveRaw((socket) => socket.write(`${head}Content-Length: 5\r\n\r\nfirst${next.repeat(1_000)}`));
  const proxy = await proxyTo(() => agent, quick);
  for (let i = 0; i < 3; i++) expect(await (await fetch(`${proxy}/agents/A/files/read`)).text()).toBe("first");
});

test("applies backpressure to an agent while the client does not read", async () => {
  let sent = 0;
  const piece = Buffer.alloc(2 ** 20);
  const agent = await serve((_request, response) => {
    const more = (): void => {
      sent++;
      response.write(piece);
    };
    response.on("drain", more);
    more();
  });
  const socket = connect(Number((await proxyTo(() => agent)).split(":").at(-1)), "127.0.0.1");
  socket.pause().write("GET /agents/A/files/download HTTP/1.1\r\nHost: a\r\n\r\n");
  let before = -1;
  await vi.waitFor(
    () => {
      const [last, now] = [before, sent];
      before = now;
      expect([now > 0, now]).toEqual([true, last]);
    },
    { interval: 200 },
  );
  socket.destroy();
  expect(sent).toBeLessThan(100);
});
