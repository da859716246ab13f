import "@xterm/xterm/css/xterm.css";
import { FitAddon } from "@xterm/addon-fit";
import { Terminal as Screen } from "@xterm/xterm";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { Button } from "../shared/button.tsx";
import { csrfHeader } from "../shared/http.ts";
import { Problem } from "../shared/problem.tsx";
import { masterBase } from "../shared/session.ts";
import { messages } from "./messages.ts";

/** A shell in a task's container, proxied by the master. */
export function Terminal({ frameworkId, taskId }: { frameworkId: string; taskId: string }): ReactNode {
  const container = useRef<HTMLDivElement>(null);
  const [attempt, setAttempt] = useState(0);
  const [end, setEnd] = useState<{ readonly text: string; readonly error?: Error }>();
  useEffect(() => {
    if (!container.current) return undefined;
    setEnd(undefined);
    const controller = new AbortController();
    const screen = openScreen(container.current);
    const resized = new ResizeObserver(() => screen.fit.fit());
    resized.observe(container.current);
    runSession(screen.terminal, new URLSearchParams({ framework_id: frameworkId, task_id: taskId }), controller.signal).then(
      () => setEnd({ text: messages.terminalEnded }),
      (error: unknown) => {
        if (!controller.signal.aborted) setEnd({ text: "", error: error instanceof Error ? error : new Error(String(error)) });
      },
    );
    return () => {
      controller.abort();
      resized.disconnect();
      screen.terminal.dispose();
    };
  }, [frameworkId, taskId, attempt]);
  return (
    <>
      <div className="bar">
        <span className="muted">{end?.text || messages.terminalHint}</span>
        {end && (
          <Button isSmall onClick={() => setAttempt(attempt + 1)}>
            {messages.again}
          </Button>
        )}
      </div>
      <Problem error={end?.error ?? null} />
      <div className="terminal" ref={container} />
    </>
  );
}

function openScreen(element: HTMLElement): { readonly terminal: Screen; readonly fit: FitAddon } {
  const style = getComputedStyle(document.documentElement);
  const [background, foreground] = ["--terminal", "--terminal-text"].map((name) => style.getPropertyValue(name).trim());
  const terminal = new Screen({
    fontFamily: style.getPropertyValue("--mono-family"),
    fontSize: 13,
    cursorBlink: false,
    theme: { background: background ?? "", foreground: foreground ?? "" },
  });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.open(element);
  fit.fit();
  terminal.focus();
  return { terminal, fit };
}

/**
 * Streams the shell's output until the shell exits, and sends it the user's input. Input uses separate requests, because a
 * browser cannot stream in both directions on one connection.
 */
async function runSession(terminal: Screen, task: URLSearchParams, signal: AbortSignal): Promise<void> {
  // The screen has the focus before the shell has opened, so earlier input is kept until then.
  const early: TerminalInput[] = [];
  let send = (input: TerminalInput): void => void early.push(input);
  terminal.onData((typed) => send({ typed }));
  terminal.onResize((size) => send({ size }));
  const { cols, rows } = terminal;
  const query = new URLSearchParams([...task, ["columns", String(cols)], ["rows", String(rows)]]);
  const response = await fetch(`${masterBase}/terminals?${query}`, { method: "POST", headers: csrfHeader, signal });
  const id = response.headers.get("Mesolite-Terminal");
  if (!response.ok || !response.body || id === null) throw new Error((await response.text()).trim() || `HTTP ${response.status}`);
  const reader = response.body.getReader();
  // Releasing the reader fails its pending read, so input that cannot be sent ends the session visibly.
  send = inOrder(`${masterBase}/terminals/${encodeURIComponent(id)}`, signal, () => reader.releaseLock());
  for (const input of early) send(input);
  try {
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) terminal.write(chunk.value);
  } catch {
    throw new Error(messages.terminalBroke);
  }
}

interface TerminalInput {
  readonly typed?: string;
  readonly size?: { readonly cols: number; readonly rows: number };
}

/** Sends one request at a time to keep keystrokes in order. Input that is typed in the meantime goes with the next request. */
function inOrder(url: string, signal: AbortSignal, fail: () => void): (input: TerminalInput) => void {
  let [typed, size]: [string, TerminalInput["size"]] = ["", undefined];
  let isSending = false;
  const sendAll = async (): Promise<void> => {
    isSending = true;
    while (typed !== "" || size) {
      const query = size ? `?columns=${size.cols}&rows=${size.rows}` : "";
      const body = typed;
      [typed, size] = ["", undefined];
      await fetch(url + query, { method: "POST", headers: csrfHeader, body, signal });
    }
    isSending = false;
  };
  return (input) => {
    typed += input.typed ?? "";
    size = input.size ?? size;
    if (!isSending) sendAll().catch(fail);
  };
}
