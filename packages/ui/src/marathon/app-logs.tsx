import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useDeferredValue, useEffect, useMemo, useRef, useState } from "react";
import { Button } from "../shared/button.tsx";
import { statusOf } from "../shared/http.ts";
import { locale, numberText } from "../shared/language.ts";
import { LogLines } from "../shared/log-lines.tsx";
import { type LogText, appendText, lineText, linesWith, noText } from "../shared/log-text.ts";
import { SearchBox } from "../shared/search-box.tsx";
import { info } from "./api.ts";
import type { App } from "./app.ts";
import { type Source, maxInstances, readNewLines, sourcesOf } from "./follow-instances.ts";
import { messages } from "./messages.ts";

/**
 * The merged output of all instances, updated live.
 * @param isWhole whether the log fills the page, which gives it more space and more buttons
 */
export function AppLogs({ app, isWhole = false }: { app: App; isWhole?: boolean }): ReactNode {
  const { read, isDenied } = useInstanceLogs(app);
  const latest = read ?? noText;
  const [paused, setPaused] = useState<LogText>();
  const [isFollowing, follow] = useState(true);
  const [isWrapped, setIsWrapped] = useState(true);
  const [typed, setTyped] = useState("");
  const search = useDeferredValue(typed);
  const log = paused ?? latest;
  const found = useMemo(() => linesWith(log, search), [log, search]);
  const count = app.tasks?.length ?? 0;
  return (
    <section className={isWhole ? "app-log whole" : "app-log"}>
      <div className="bar log-bar">
        {!isWhole && <h2>{messages.log}</h2>}
        <span className="muted opt">{count > maxInstances ? messages.logOfNewest(maxInstances) : messages.logOfAll}</span>
        <span className="push" />
        {search !== "" && <span className="muted">{numberText(found.length)}</span>}
        <SearchBox label={messages.searchLog} value={typed} change={setTyped} />
        <Button aria-pressed={paused !== undefined} onClick={() => setPaused(paused ? undefined : latest)}>
          {paused ? messages.resumeUpdates : messages.pause}
        </Button>
        <Button className="opt" aria-pressed={isWrapped} onClick={() => setIsWrapped(!isWrapped)}>
          {messages.wrap}
        </Button>
        <Button className="opt" onClick={() => save(log, `${app.id.slice(1).replaceAll("/", "_")}.log`)}>
          {messages.download}
        </Button>
      </div>
      <LogLines
        log={log}
        label={messages.logOf(app.id)}
        search={search}
        current={found.at(-1)}
        isWrapped={isWrapped}
        isFollowing={isFollowing && !paused}
        follow={follow}
        empty={count === 0 ? messages.noInstance : isDenied ? messages.logsDenied : read ? messages.noOutput : "…"}
      />
    </section>
  );
}

const pollMs = 1000;
/**
 * The maximum number of concurrent log requests. Browsers allow six connections per server, and the rest of the page needs some
 * of them.
 */
const maxConcurrentReads = 2;
/** The number of existing lines to load when the page opens, divided among all files. */
const initialLines = 200;
const minInitialLines = 5;

/**
 * Polls the logs once a second while the browser tab is visible.
 * @returns `read` is undefined until the first responses arrive
 */
function useInstanceLogs(app: App): { readonly read: LogText | undefined; readonly isDenied: boolean } {
  const frameworkId = useQuery(info).data?.frameworkId;
  const ids = (app.tasks ?? []).map(({ id }) => id).join(" ");
  const tasks = useRef(app.tasks);
  useEffect(() => {
    tasks.current = app.tasks;
  });
  const known = useRef<ReadonlyMap<string, Source>>(new Map());
  const latest = useRef(noText);
  const [log, setLog] = useState<LogText>();
  const [isDenied, setIsDenied] = useState(false);
  useEffect(() => {
    if (frameworkId === undefined || ids === "") return undefined;
    const abort = new AbortController();
    // Known instances keep their read position.
    const sources = sourcesOf(tasks.current ?? [], frameworkId).map((source) => known.current.get(source.path) ?? source);
    known.current = new Map(sources.map((source) => [source.path, source]));
    let timer: ReturnType<typeof setTimeout> | undefined;
    const maxInitialLines = Math.max(minInitialLines, Math.floor(initialLines / sources.length));
    const readOne = async (source: Source, time: string): Promise<void> => {
      const text = await readNewLines(source, time, maxInitialLines, abort.signal);
      if (text === "") return;
      latest.current = appendText(latest.current, text);
      setLog(latest.current);
    };
    const poll = async (): Promise<void> => {
      const time = new Date().toLocaleTimeString(locale, { hour12: false });
      // Other read errors are ignored: a deleted or temporarily unreadable file adds no lines.
      let isForbidden = false;
      const onError = (error: Error): void => void (isForbidden ||= statusOf(error) === 403);
      const waiting = document.hidden ? [] : [...sources];
      const readNext = async (): Promise<void> => {
        for (let next = waiting.shift(); next && !abort.signal.aborted; next = waiting.shift())
          await readOne(next, time).catch(onError);
      };
      await Promise.all(Array.from({ length: maxConcurrentReads }, readNext));
      if (abort.signal.aborted) return;
      setLog(latest.current);
      setIsDenied(isForbidden);
      // Each denied request is written to the audit log.
      if (!isForbidden) timer = setTimeout(() => void poll(), pollMs);
    };
    void poll();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [frameworkId, ids]);
  return { read: log, isDenied };
}

/** Downloads the displayed lines as a file. The complete log files are in each instance's sandbox. */
function save(log: LogText, name: string): void {
  const text = log.blocks.flatMap(({ lines }) => lines.map(lineText)).join("\n");
  const url = URL.createObjectURL(new Blob([text, "\n"], { type: "text/plain" }));
  const link = Object.assign(document.createElement("a"), { href: url, download: name });
  link.click();
  URL.revokeObjectURL(url);
}
