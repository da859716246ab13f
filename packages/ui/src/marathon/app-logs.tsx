import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useDeferredValue, useEffect, useMemo, useRef, useState } from "react";
import { Button } from "../shared/button.tsx";
import { locale, numberText } from "../shared/language.ts";
import { LogLines } from "../shared/log-lines.tsx";
import { type LogText, appendText, lineText, linesWith, noText } from "../shared/log-text.ts";
import { SearchBox } from "../shared/search-box.tsx";
import { info } from "./api.ts";
import type { App } from "./app.ts";
import { type Source, mostInstances, readNews, sourcesOf } from "./follow-instances.ts";
import { messages } from "./messages.ts";

/** What all instances print, in one list that goes on as they do. @param isWhole a page of its own, with more room and more buttons */
export function AppLogs({ app, isWhole = false }: { app: App; isWhole?: boolean }): ReactNode {
  const read = useInstanceLogs(app);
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
        <span className="muted opt">{count > mostInstances ? messages.logOfNewest(mostInstances) : messages.logOfAll}</span>
        <span className="push" />
        {search !== "" && <span className="muted">{numberText(found.length)}</span>}
        <SearchBox label={messages.searchLog} value={typed} change={setTyped} />
        <Button aria-pressed={paused !== undefined} onClick={() => setPaused(paused ? undefined : latest)}>
          {paused ? messages.goOn : messages.pause}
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
        empty={count === 0 ? messages.noInstance : read ? messages.nothingPrinted : "…"}
      />
    </section>
  );
}

const pollMs = 1000;
/** A browser has six connections to a server, and the rest of the page needs some. */
const atOnce = 2;
/** From before the page was opened, shared by all files. */
const oldLines = 200;
const fewestOld = 5;

/** Reads on once a second while somebody looks. @returns undefined until the first answers */
function useInstanceLogs(app: App): LogText | undefined {
  const frameworkId = useQuery(info).data?.frameworkId;
  const ids = (app.tasks ?? []).map(({ id }) => id).join(" ");
  const tasks = useRef(app.tasks);
  useEffect(() => {
    tasks.current = app.tasks;
  });
  const known = useRef<ReadonlyMap<string, Source>>(new Map());
  const latest = useRef(noText);
  const [log, setLog] = useState<LogText>();
  useEffect(() => {
    if (frameworkId === undefined || ids === "") return undefined;
    const abort = new AbortController();
    // An instance that was there before goes on where it was.
    const sources = sourcesOf(tasks.current ?? [], frameworkId).map((source) => known.current.get(source.path) ?? source);
    known.current = new Map(sources.map((source) => [source.path, source]));
    let timer: ReturnType<typeof setTimeout> | undefined;
    const mostOld = Math.max(fewestOld, Math.floor(oldLines / sources.length));
    const readOne = async (source: Source, time: string): Promise<void> => {
      const text = await readNews(source, time, mostOld, abort.signal);
      if (text === "") return;
      latest.current = appendText(latest.current, text);
      setLog(latest.current);
    };
    const poll = async (): Promise<void> => {
      const time = new Date().toLocaleTimeString(locale, { hour12: false });
      // A file that is gone, or can't be read now, is silent.
      const waiting = document.hidden ? [] : [...sources];
      const readNext = async (): Promise<void> => {
        for (let next = waiting.shift(); next && !abort.signal.aborted; next = waiting.shift())
          await readOne(next, time).catch(() => {});
      };
      await Promise.all(Array.from({ length: atOnce }, readNext));
      if (abort.signal.aborted) return;
      setLog(latest.current);
      timer = setTimeout(() => void poll(), pollMs);
    };
    void poll();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [frameworkId, ids]);
  return log;
}

/** What is shown, as a file: the whole files of an instance are in its sandbox. */
function save(log: LogText, name: string): void {
  const text = log.blocks.flatMap(({ lines }) => lines.map(lineText)).join("\n");
  const url = URL.createObjectURL(new Blob([text, "\n"], { type: "text/plain" }));
  const link = Object.assign(document.createElement("a"), { href: url, download: name });
  link.click();
  URL.revokeObjectURL(url);
}
