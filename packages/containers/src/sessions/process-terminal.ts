/**
 * Opens the terminal input of a process container that was launched with a terminal. The input is written to a FIFO, which the
 * `script` program reads and keeps open.
 */
import { constants, openSync } from "node:fs";
import { Socket } from "node:net";
import { err, ok, type Result } from "@mesolite/base";
import type { ScriptRunner } from "../process/script-runner.ts";
import type { TerminalInput } from "./session.ts";
import { terminalWindow } from "./terminal-window.ts";
import { writeTo } from "./write-to.ts";

/**
 * @param inputFile the FIFO
 * @param pid the container's supervisor
 */
export function openProcessTerminal(inputFile: string, pid: number, runner: ScriptRunner): Result<TerminalInput> {
  let fd: number;
  try {
    fd = openSync(inputFile, constants.O_WRONLY | constants.O_NONBLOCK);
  } catch {
    return err("the container has no terminal: launch it with tty_info");
  }
  const typed = new Socket({ fd, readable: false, writable: true });
  typed.on("error", () => undefined); // The FIFO's reader has exited.
  const window = terminalWindow(runner, Promise.resolve(pid));
  return ok({
    write: (bytes) => window.settled.then(() => writeTo(typed, bytes)),
    resize: (size) => window.resize(size),
    close: () => void typed.destroy(),
  });
}
