import "@xterm/xterm/css/xterm.css";
import { FitAddon } from "@xterm/addon-fit";
import { Terminal as Screen } from "@xterm/xterm";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { Button } from "../shared/button.tsx";
import { ownPage } from "../shared/http.ts";
import { Problem } from "../shared/problem.tsx";
import { messages } from "./messages.ts";

/** A shell in a task's container, through the master. */
export function Terminal({ frameworkId, taskId }: { frameworkId: string; taskId: string }): ReactNode {
  const place = useRef<HTMLDivElement>(null);
  const [attempt, setAttempt] = useState(0);
  const [end, setEnd] = useState<{ readonly text: string; readonly error?: Error }>();
  useEffect(() => {
    if (!place.current) return undefined;
    setEnd(undefined);
    const left = new AbortController();
    const screen = openScreen(place.current);
    const resized = new ResizeObserver(() => screen.fit.fit());
    resized.observe(place.current);
    talk(screen.terminal, new URLSearchParams({ framework_id: frameworkId, task_id: taskId }), left.signal).then(
      () => setEnd({ text: messages.terminalEnded }),
      (error: unknown) => {
        if (!left.signal.aborted) setEnd({ text: "", error: error instanceof Error ? error : new Error(String(error)) });
      },
    );
    return () => {
      left.abort();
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
      <div className="terminal" ref={place} />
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

/** Shows what the shell says until it ends, and sends it what is typed. A browser can't do both on one connection. */
async function talk(terminal: Screen, task: URLSearchParams, signal: AbortSignal): Promise<void> {
  const { cols, rows } = terminal;
  const query = new URLSearchParams([...task, ["columns", String(cols)], ["rows", String(rows)]]);
  const answer = await fetch(`./terminals?${query}`, { method: "POST", headers: ownPage, signal });
  const id = answer.headers.get("Mesolite-Terminal");
  if (!answer.ok || !answer.body || id === null) throw new Error((await answer.text()).trim() || `HTTP ${answer.status}`);
  const send = inOrder(`./terminals/${encodeURIComponent(id)}`, signal);
  terminal.onData((typed) => send({ typed }));
  terminal.onResize((size) => send({ size }));
  const reader = answer.body.getReader();
  try {
    for (let piece = await reader.read(); !piece.done; piece = await reader.read()) terminal.write(piece.value);
  } catch {
    throw new Error(messages.terminalBroke);
  }
}

interface Said {
  readonly typed?: string;
  readonly size?: { readonly cols: number; readonly rows: number };
}

/** One request after the other, so that letters stay in order: what is typed meanwhile goes with the next one. */
function inOrder(url: string, signal: AbortSignal): (said: Said) => void {
  let [typed, size]: [string, Said["size"]] = ["", undefined];
  let isSending = false;
  const sendAll = async (): Promise<void> => {
    isSending = true;
    while (typed !== "" || size) {
      const query = size ? `?columns=${size.cols}&rows=${size.rows}` : "";
      const body = typed;
      [typed, size] = ["", undefined];
      await fetch(url + query, { method: "POST", headers: ownPage, body, signal });
    }
    isSending = false;
  };
  return (said) => {
    typed += said.typed ?? "";
    size = said.size ?? size;
    // When the connection is broken the output's end says so.
    if (!isSending) sendAll().catch(() => undefined);
  };
}
