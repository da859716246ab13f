/** Tests the Docker Engine client against engines that misbehave, hang or are replaced. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { badResponses, type Behaviour, floods, sends, misbehavingServer } from "../../../../tests/support/misbehaving-server.ts";
import { Engine, EngineError } from "./engine.ts";

let directory = "";
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "mesolite-engine-"))));
afterEach(() => rmSync(directory, { recursive: true }));

const json = (value: unknown, status = 200): Behaviour => {
  const text = JSON.stringify(value);
  return sends(`HTTP/1.1 ${status} X\r\nContent-Length: ${text.length}\r\n\r\n${text}`);
};

/** @param behaviour handles every request except `GET /version` */
async function engineThat(behaviour: (request: string) => Behaviour, timeoutMs = 10_000): Promise<Engine> {
  const path = join(directory, "docker.sock");
  await misbehavingServer(
    (request) => (request.startsWith("GET /version") ? json({ ApiVersion: "1.40" }) : behaviour(request)),
    path,
  );
  return new Engine(path, timeoutMs);
}

const call = { method: "GET", path: "/containers/x/json" } as const;

test.each(Object.entries(badResponses))(
  "fails with a clear error within the timeout if the engine %s",
  async (_name, behaviour) => {
    const engine = await engineThat(() => behaviour, 300);
    const error = await engine.call(call).catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(EngineError);
    expect((error as Error).message).toMatch(/Docker Engine/);
  },
);

test.each(Object.entries(badResponses))("fails if the engine's version endpoint %s", async (_name, behaviour) => {
  const path = join(directory, "docker.sock");
  await misbehavingServer(() => behaviour, path);
  await expect(new Engine(path, 300).call(call)).rejects.toBeInstanceOf(EngineError);
});

test("rejects an endless response instead of buffering it", async () => {
  const engine = await engineThat(() => floods("HTTP/1.1 200 OK\r\n\r\n", Buffer.alloc(1024 * 1024, " ")), 60_000);
  await expect(engine.call(call)).rejects.toThrow("the Docker Engine's response exceeds 67108864 bytes");
});

test("a truncated stream reports an error, and an aborted stream ends", async () => {
  const engine = await engineThat((request) =>
    request.includes("/broken")
      ? sends("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nabc")
      : (socket) => void socket.write("HTTP/1.1 200 OK\r\n\r\nabc"),
  );
  const read = async (path: string, abort: AbortController): Promise<string> => {
    let text = "";
    for await (const chunk of await engine.stream({ method: "GET", path, signal: abort.signal })) {
      text += chunk.toString();
      if (path === "/open") abort.abort();
    }
    return text;
  };
  await expect(read("/broken", new AbortController())).rejects.toThrow(
    "the connection was closed before the response was complete",
  );
  await expect(read("/open", new AbortController())).rejects.toThrow("the request was cancelled");
});

test.each([
  ["calls", json({}), (engine: Engine) => engine.call(call)],
  [
    "connections",
    sends("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n"),
    async (engine: Engine) => void (await engine.upgrade(call)).destroy(),
  ],
])("renegotiates the API version after an engine upgrade or downgrade: %s", async (_, accepted, send) => {
  let version = "1.41";
  const taken: (string | undefined)[] = [];
  const path = join(directory, "docker.sock");
  await misbehavingServer((request) => {
    if (request.startsWith("GET /version")) return json({ ApiVersion: version });
    const requested = /^\S+ \/v([\d.]+)/.exec(request)?.[1];
    if (requested !== version) {
      const message = `client version ${requested} is too ${Number(requested) < Number(version) ? "old" : "new"}`;
      return json({ message }, 400);
    }
    taken.push(requested);
    return accepted;
  }, path);
  const engine = new Engine(path);
  for (version of ["1.41", "1.44", "1.40"]) await Promise.all([send(engine), send(engine)]);
  expect(taken).toEqual(["1.41", "1.41", "1.44", "1.44", "1.40", "1.40"]);
});

test("reports an error that only resembles a version mismatch", async () => {
  const engine = await engineThat(() => json({ message: "invalid version of something" }, 400));
  await expect(engine.call(call)).rejects.toThrow("invalid version of something");
});
