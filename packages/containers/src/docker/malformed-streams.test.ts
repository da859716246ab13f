/** Tests the readers of engine streams (pulls, command checks and logs) against a misbehaving engine. */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import {
  badResponses,
  type Behaviour,
  floods,
  sends,
  stallsAfter,
  misbehavingServer,
} from "../../../../tests/support/misbehaving-server.ts";
import { RotatingFile } from "../logs/rotating-file.ts";
import { DockerOutput } from "./docker-output.ts";
import { probeByExec } from "./docker-probe.ts";
import { Engine } from "./engine.ts";
import { parseImageName } from "./image-name.ts";
import { ImagePuller } from "./pull.ts";

let directory = "";
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "mesolite-streams-"))));
afterEach(() => rmSync(directory, { recursive: true }));

const head = "HTTP/1.1 200 OK\r\n\r\n";
const inspected = (State: object): Behaviour =>
  sends(head + JSON.stringify({ State, Config: {}, HostConfig: {}, NetworkSettings: {} }));

/** @param behaviour handles requests to `path`. All other requests get a generic successful response. */
async function engineThat(path: string, behaviour: Behaviour): Promise<Engine> {
  const socket = join(directory, "docker.sock");
  await misbehavingServer((request) => (request.includes(path) ? behaviour : sends(`${head}{"Id":"e","Pid":0}`)), socket);
  return new Engine(socket, 300);
}

/** Copies a container's output into the test directory. */
async function flushOutput(timeoutMs?: number): Promise<void> {
  const target = { sandboxDir: directory, sandboxInode: statSync(directory).ino };
  const limits = { maxBytes: 2 ** 30, rotatedFiles: 1 };
  const fileOf = (stream: "stdout" | "stderr") => new RotatingFile(target, stream, limits, () => {});
  const files = { stdout: fileOf("stdout"), stderr: fileOf("stderr") };
  const source = { socketPath: join(directory, "docker.sock"), container: "c", isTerminal: false };
  await new DockerOutput(source, files, undefined, timeoutMs).flush();
  for (const file of Object.values(files)) file.close();
}

test.each<readonly [string, Behaviour, string]>([
  ["has an endless line", floods(head, "x".repeat(65_536)), "progress report is too long"],
  ["stops in the middle", sends(`${head}{"status":"Pulling"}\n{"stat`), "progress report was cut off"],
  ["is not JSON", sends(`${head}<html>\n`), "progress report was cut off"],
  [
    "is truncated",
    sends("HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n{}"),
    "the connection was closed before the response was complete",
  ],
  ["ends with an error", sends(`${head}{"status":"x"}\n{"error":"no such tag"}`), "no such tag"],
])("a pull whose progress report %s fails with a clear error", async (_name, behaviour, why) => {
  const puller = new ImagePuller(await engineThat("/images/create", behaviour), () => ({}));
  const pulled = await puller.pull(parseImageName("a"), {});
  expect(pulled).toEqual({ ok: false, error: expect.stringContaining(`could not pull image a:latest: `) as string });
  expect(pulled).toMatchObject({ error: expect.stringContaining(why) as string });
});

test.each([
  ...Object.entries(badResponses),
  ["sends no frames", floods(head, "x".repeat(65_536))] as const,
  [
    "sends endless output",
    floods(head, Buffer.concat([Buffer.from([1, 0, 0, 0, 0, 0, 0x40, 0]), Buffer.alloc(0x4000, "y")])),
  ] as const,
])("a command check fails within its timeout if the engine %s", async (_name, behaviour) => {
  const engine = await engineThat("/exec/e/start", behaviour);
  const command = { kind: "shell", value: "true" } as const;
  const result = await probeByExec(engine, "c", { kind: "command", command, environment: {}, sandboxDir: "/" }, 300);
  expect(result).toMatchObject({ kind: "failed", message: expect.stringMatching(/^.{5,500}$/) as string });
});

test.each([
  ...Object.entries(badResponses),
  ["sends no frames", floods(head, "x".repeat(65_536))] as const,
  ["stops in the middle of an entry", stallsAfter(`${head}\x01\0\0\0\0\0\0\x20half`)] as const,
])("when the engine %s, a flush of the output times out and stderr reports the possible loss", async (_name, behaviour) => {
  await engineThat("/attach", behaviour);
  await flushOutput(100);
  expect(existsSync(join(directory, "stdout"))).toBe(false);
  expect(readFileSync(join(directory, "stderr"), "utf8")).toMatch(/^mesolite: .* may be missing\n$/);
});

test("when a backed-up stream ends long after the container's exit, stderr reports the possible loss", async () => {
  const frame = `\x01\0\0\0\0\x10\0\0${"x".repeat(2 ** 20)}`;
  const State = { Running: false, FinishedAt: new Date(Date.now() - 5000).toISOString() };
  await misbehavingServer(
    (request) => (request.includes("/attach") ? sends(head + frame) : inspected(State)),
    join(directory, "docker.sock"),
  );
  await flushOutput();
  expect(statSync(join(directory, "stdout")).size).toBe(2 ** 20);
  expect(readFileSync(join(directory, "stderr"), "utf8")).toContain("the Docker Engine may have discarded the last part");
});

const frameOf = (text: string): string => `\x01\0\0\0\0\0\0${String.fromCharCode(text.length)}${text}`;
const running = inspected({ Running: true, Status: "running" });
const exitsLater = inspected({ Running: false, Status: "exited", FinishedAt: "2999-01-01T00:00:00Z" });

// Podman closes the output stream first, and records the exit afterwards.
test.each<readonly [string, Behaviour, string, RegExp]>([
  ["the container still runs, and the log has no later output: no warning", running, "", /^$/],
  ["the exit has a later time, and the log has no later output: no warning", exitsLater, "", /^$/],
  ["the container still runs, and the log has later output: a warning", running, "two\n", /was recovered/],
  ["the engine is down, and the log has no later output: a warning", sends(""), "", /was recovered/],
])("when the output stream ends, %s", async (_name, firstState, later, warning) => {
  const states = [firstState];
  await misbehavingServer(
    (request) => {
      if (request.includes("/attach")) return sends(head + frameOf("one\n"));
      if (request.includes("/logs")) return sends(head + (later && frameOf(`2026-01-01T00:00:00Z ${later}`)));
      return request.includes("/containers/c/json") ? (states.shift() ?? exitsLater) : sends(`${head}{}`);
    },
    join(directory, "docker.sock"),
  );
  await flushOutput();
  const read = (name: string): string => (existsSync(join(directory, name)) ? readFileSync(join(directory, name), "utf8") : "");
  expect(read("stdout")).toBe(`one\n${later}`);
  expect(read("stderr")).toMatch(warning);
});
