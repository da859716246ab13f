/** Tests downloads against a server that sends exactly the bytes of each test case. */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { download, type DownloadOptions, CacheFullError } from "./download.ts";
import { describeFetchError } from "./fetch-error.ts";

const directory = mkdtempSync(join(tmpdir(), "mesolite-download-"));
const connections = new Set<Socket>();
let server: Server;
let respond: (socket: Socket, head: string) => void;
let nextFile = 0;

beforeAll(async () => {
  server = createServer((socket) => {
    connections.add(socket);
    socket.on("error", () => undefined);
    socket.once("data", (data) => respond(socket, data.toString()));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
});
afterAll(() => {
  for (const socket of connections) socket.destroy();
  server.close();
  rmSync(directory, { recursive: true, force: true });
});

const origin = () => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

async function get(say: string | typeof respond, more: Partial<DownloadOptions> = {}, file = join(directory, `${nextFile++}`)) {
  respond = typeof say === "string" ? (socket) => socket.end(say) : say;
  const options = { proxies: { except: "" }, stallTimeoutMs: 30_000, signal: new AbortController().signal, ...more };
  try {
    await download(`${origin()}/x`, file, options);
    return readFileSync(file, "utf8");
  } catch (error) {
    expect(existsSync(file)).toBe(false);
    return error instanceof CacheFullError ? error : `failed: ${describeFetchError(error)}`;
  }
}

const head = "HTTP/1.1 200 OK\r\n";

test.each([
  ["100 Continue first", `HTTP/1.1 100 Continue\r\n\r\n${head}Content-Length: 5\r\n\r\nhello`],
  ["lines without a carriage return", "HTTP/1.1 200 OK\nContent-Length: 5\n\nhello"],
  ["no length", `${head}\r\nhello`],
  ["HTTP/1.0", "HTTP/1.0 200 OK\r\n\r\nhello"],
  ["60 KB of headers", `${head}X: ${"a".repeat(60_000)}\r\nContent-Length: 5\r\n\r\nhello`],
  ["more bytes than its Content-Length", `${head}Content-Length: 5\r\n\r\nhello, and so on`],
  ["chunks", `${head}Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n`],
])("accepts a response with %s", async (_what, text) => {
  expect(await get(text)).toBe("hello");
});

test("accepts chunks without a carriage return", async () => {
  expect(await get("HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n5\nhello\n0\n\n")).toBe("hello");
});

const endless = (text: string) => (socket: Socket) => {
  socket.write(text);
  const timer = setInterval(() => socket.write("x"), 20);
  socket.on("close", () => clearInterval(timer));
};

test.each([
  ["fewer bytes than its Content-Length", `${head}Content-Length: 50\r\n\r\nhello`, "closed before all 50 bytes"],
  ["an incomplete chunk", `${head}Transfer-Encoding: chunked\r\n\r\n50\r\nhello`, "closed before the download was complete"],
  ["nothing", "", "closed the connection without a response"],
  ["something other than HTTP", "220 ftp ready\r\n", "response is not valid HTTP"],
  ["a 404 with a slow, endless body", endless("HTTP/1.1 404 No\r\n\r\n"), "status 404"],
  ["endless headers", endless(`${head}X: `), "did not respond within 0.5 s (--fetcher_stall_timeout)"],
  ["silence", () => {}, "did not respond within 0.5 s (--fetcher_stall_timeout)"],
  [
    "half of the body and then stalls",
    (socket: Socket) => socket.write(`${head}\r\nhe`),
    "nothing for 0.5 s (--fetcher_stall_timeout)",
  ],
  ["a redirect to itself", "HTTP/1.1 302 Found\r\nLocation: /x\r\n\r\n", "redirected more than 10 times"],
  [
    "a redirect to a file",
    "HTTP/1.1 302 Found\r\nLocation: file:///etc/passwd\r\n\r\n",
    "redirected to the unsupported scheme file:",
  ],
  ["an invalid redirect", "HTTP/1.1 302 Found\r\nLocation: http://\r\n\r\n", "not a valid URL"],
  ["a redirect without a Location", "HTTP/1.1 302 Found\r\n\r\n", "status 302"],
] as const)("reports a clear error if the server sends %s", async (_what, say, part) => {
  const got = await get(say, part.includes("--fetcher_stall_timeout") ? { stallTimeoutMs: 500 } : {});
  expect(got).toContain("failed: ");
  expect(got).toContain(part);
});

test("the abort signal stops an endless body", async () => {
  const stop = new AbortController();
  const say = (socket: Socket) => {
    endless(`${head}\r\n`)(socket);
    setTimeout(() => stop.abort(new Error("enough")), 50);
  };
  expect(await get(say, { signal: stop.signal })).toBe("failed: enough");
});

test("reports a full disk", async () => {
  const file = join(directory, "full");
  symlinkSync("/dev/full", file);
  expect(await get(`${head}\r\nhello`, {}, file)).toContain("the disk is full");
});

test("reserves cache space before writing, in one request if the length is known", async () => {
  const requests: (readonly [number, number])[] = [];
  const room = async (bytes: number, wanted: number) => {
    requests.push([bytes, wanted]);
    return wanted > 10 ? bytes - 1 : wanted;
  };
  expect(await get(`${head}Content-Length: 5\r\n\r\nhello`, { room })).toBe("hello");
  expect(requests).toEqual([[5, 5]]);
  const long = (socket: Socket) => socket.write(`${head}Content-Length: 500\r\n\r\nhello`);
  expect(await get(long, { room })).toBeInstanceOf(CacheFullError);
  expect(requests[1]).toEqual([500, 500]);
  expect(await get(`${head}\r\nhello!`, { room })).toBeInstanceOf(CacheFullError);
  expect(requests[2]).toEqual([6, 12]);
});

test("replaces a read-only file, and creates files with the same mode as Mesos", async () => {
  const file = join(directory, "old");
  writeFileSync(file, "a long old text", { mode: 0o444 });
  expect(await get(`${head}\r\nhello`, {}, file)).toBe("hello");
  rmSync(file);
  await get(`${head}\r\nhello`, {}, file);
  expect(statSync(file).mode & 0o777).toBe(0o644 & ~process.umask());
});
