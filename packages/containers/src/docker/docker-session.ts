/** Interactive sessions in Docker containers, like `docker exec -it`. */
import { constants } from "node:os";
import type { Duplex } from "node:stream";
import { err, errorMessage, ok, type Result, type SessionSpec, type TerminalSize } from "@mesolite/base";
import { within } from "../deadline.ts";
import { ResizeQueue } from "../sessions/resize-queue.ts";
import type { Session, SessionOutput, TerminalInput } from "../sessions/session.ts";
import { writeTo } from "../sessions/write-to.ts";
import { killExec, pidOfExec } from "./docker-probe.ts";
import type { Engine } from "./engine.ts";
import { OutputFrames } from "./output-frames.ts";

/** The timeout for killing a session's command, so that a hung engine does not delay the agent's shutdown for long. */
const killTimeoutMs = 5_000;

export async function openDockerSession(engine: Engine, container: string, spec: SessionSpec): Promise<Result<Session>> {
  const { command, environment, user, terminal } = spec;
  const Tty = terminal !== undefined;
  const body = {
    Cmd: command.kind === "shell" ? ["/bin/sh", "-c", command.value] : [command.file, ...command.argv.slice(1)],
    Env: Object.entries(environment).map(([name, value]) => `${name}=${value}`),
    ...(user !== undefined && { User: user }),
    Tty,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
  };
  try {
    const { Id } = await engine.call<{ Id: string }>({ method: "POST", path: `/containers/${container}/exec`, body });
    const connection = await engine.upgrade({ method: "POST", path: `/exec/${Id}/start`, body: { Detach: false, Tty } });
    const session = new DockerSession(engine, Id, connection, Tty);
    if (terminal && terminal.rows > 0 && terminal.columns > 0) session.resize(terminal);
    return ok(session);
  } catch (error) {
    return err(`cannot open a session: ${errorMessage(error)}`);
  }
}

/** Attaches to the terminal or the open standard input of the container's main command, like `docker attach`. */
export async function openDockerTerminal(engine: Engine, container: string): Promise<Result<TerminalInput>> {
  try {
    const inspect = { method: "GET", path: `/containers/${container}/json` } as const;
    const { Tty, OpenStdin } = (await engine.call<{ Config: { Tty?: boolean; OpenStdin?: boolean } }>(inspect)).Config;
    if (!Tty && !OpenStdin) return err("the container has no terminal: launch it with tty_info");
    const query = { stream: "1", stdin: "1" };
    const connection = await engine.upgrade({ method: "POST", path: `/containers/${container}/attach`, query });
    connection.on("error", () => undefined).resume(); // Discard the output, which is already in the sandbox.
    const window = dockerWindow(engine, `/containers/${container}/resize`);
    return ok({
      write: (bytes) => window.settled.then(() => writeTo(connection, bytes)),
      resize: (size) => window.resize(size),
      ...(!Tty && { endInput: () => void connection.end() }),
      close: () => void connection.destroy(),
    });
  } catch (error) {
    return err(`cannot attach to the container's terminal: ${errorMessage(error)}`);
  }
}

function dockerWindow(engine: Engine, path: string): ResizeQueue {
  return new ResizeQueue(({ rows, columns }, signal) =>
    engine.call({ method: "POST", path, query: { h: String(rows), w: String(columns) }, signal }),
  );
}

class DockerSession implements Session {
  readonly ended: Promise<number>;
  readonly output: AsyncIterable<SessionOutput>;
  readonly #engine: Engine;
  readonly #id: string;
  readonly #connection: Duplex;
  readonly #hasTerminal: boolean;
  readonly #window: ResizeQueue;

  constructor(engine: Engine, id: string, connection: Duplex, hasTerminal: boolean) {
    this.#engine = engine;
    this.#id = id;
    this.#connection = connection;
    this.#hasTerminal = hasTerminal;
    this.#window = dockerWindow(engine, `/exec/${id}/resize`);
    connection.on("error", () => undefined); // A "close" event follows.
    const closed = new Promise<void>((resolve) => connection.once("close", resolve));
    this.output = framesOf(connection, hasTerminal);
    this.ended = closed.then(() => this.#status());
  }

  write(bytes: Uint8Array): Promise<void> {
    return this.#window.settled.then(() => writeTo(this.#connection, bytes));
  }

  endInput(): void {
    void this.#window.settled.then(() => this.#connection.end());
  }

  resize(size: TerminalSize): void {
    if (this.#hasTerminal) this.#window.resize(size);
  }

  async signal(signal: number): Promise<Result<undefined>> {
    try {
      const pid = await within(killTimeoutMs, (timeout) => pidOfExec(this.#engine, this.#id, timeout));
      if (pid === undefined) return err("the command has already exited");
      process.kill(pid, signal); // The engine has no API to signal an exec command, so signal its host pid.
      return ok(undefined);
    } catch (error) {
      return err(`cannot send signal ${signal} to the command: ${errorMessage(error)}`);
    }
  }

  close(): void {
    void within(killTimeoutMs, (timeout) => killExec(this.#engine, this.#id, timeout))
      .catch(() => undefined)
      .then(() => this.#connection.destroy());
  }

  /**
   * Returns the command's exit code. If the engine reports none, the engine or the container is gone, and the command has died
   * with it. In that case, returns 137 (killed by SIGKILL).
   */
  async #status(): Promise<number> {
    const path = `/exec/${this.#id}/json`;
    const response = await this.#engine.call<{ ExitCode: number | null }>({ method: "GET", path }).catch(() => undefined);
    return response?.ExitCode ?? 128 + constants.signals.SIGKILL;
  }
}

/** Yields the complete frames received, and ends without an error if the connection is destroyed. */
async function* framesOf(connection: Duplex, isTerminal: boolean): AsyncGenerator<SessionOutput> {
  const frames = new OutputFrames(isTerminal);
  try {
    for await (const chunk of connection) yield* frames.push(chunk as Buffer);
  } catch (error) {
    if (!connection.destroyed) throw error;
  }
}
