import { type ReactNode, useDeferredValue, useMemo, useState } from "react";
import { Button } from "./button.tsx";
import { messages } from "./file-messages.ts";
import { bytes } from "./format.ts";
import { numberText } from "./language.ts";
import { LogLines } from "./log-lines.tsx";
import { linesWith, noText } from "./log-text.ts";
import { Problem } from "./problem.tsx";
import type { SandboxFiles } from "./sandbox.ts";
import { sandboxProblem } from "./sandbox-problem.tsx";
import { SearchBox } from "./search-box.tsx";
import { useTail } from "./tail.ts";

/** The number of 64 KiB pages to add each time the user requests earlier lines. */
const pageStep = 4;

/** Tails a sandbox file. The view follows new output for as long as the user stays at the end. */
export function LogView({ files, path }: { files: SandboxFiles; path: string }): ReactNode {
  const [pages, setPages] = useState(1);
  const { log: latest, skippedBytes, error } = useTail(files, path, pages);
  const [paused, setPaused] = useState<typeof latest>();
  const [isFollowing, follow] = useState(true);
  const [isWrapped, setIsWrapped] = useState(true);
  const [typed, setTyped] = useState("");
  const search = useDeferredValue(typed);
  const [at, setAt] = useState(0);
  const log = paused ?? latest;
  const found = useMemo(() => linesWith(log ?? noText, search), [log, search]);
  const matchIndex = found.length === 0 ? -1 : ((at % found.length) + found.length) % found.length;
  const problem = error && sandboxProblem(error, false);
  const isPaused = paused !== undefined;
  return (
    <>
      {problem && <Problem error={new Error(problem.text)} what={problem.what} />}
      <div className="bar log-bar">
        <form
          className="log-search"
          onSubmit={(event) => {
            event.preventDefault();
            follow(false);
            setAt(at + 1);
          }}
        >
          <SearchBox
            label={messages.searchLog}
            value={typed}
            change={(text) => {
              setTyped(text);
              setAt(-1); // Start at the newest match.
              if (text !== "") follow(false);
            }}
          />
          {search !== "" && (
            <>
              <span className="muted" role="status">
                {found.length === 0 ? messages.noMatch : messages.matches(numberText(matchIndex + 1), numberText(found.length))}
              </span>
              <Button isSmall aria-label={messages.previous} onClick={() => setAt(matchIndex - 1)}>
                {"↑"}
              </Button>
              <Button isSmall aria-label={messages.next} onClick={() => setAt(matchIndex + 1)}>
                {"↓"}
              </Button>
            </>
          )}
        </form>
        <span className="push" />
        <Button aria-pressed={isPaused} onClick={() => setPaused(isPaused ? undefined : latest)}>
          {isPaused ? messages.resumeUpdates : messages.pause}
        </Button>
        <Button aria-pressed={isWrapped} onClick={() => setIsWrapped(!isWrapped)}>
          {messages.wrap}
        </Button>
        <a className="btn" href={files.logDownloadUrl(path)}>
          {messages.download}
        </a>
      </div>
      {skippedBytes > 0 && !isPaused && (
        <button
          type="button"
          className="link log-earlier"
          onClick={() => {
            follow(false);
            setPages(pages + pageStep);
          }}
        >
          {messages.earlier(bytes(skippedBytes))}
        </button>
      )}
      {log && (
        <LogLines
          log={log}
          label={messages.contents}
          search={search}
          current={found[matchIndex]}
          isWrapped={isWrapped}
          isFollowing={isFollowing && !isPaused}
          follow={follow}
          empty={messages.empty}
        />
      )}
    </>
  );
}
