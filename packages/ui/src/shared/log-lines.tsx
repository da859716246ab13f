import "./log.css";
import { memo, type ReactNode, useEffect, useLayoutEffect, useRef } from "react";
import { type Block, type LogText } from "./log-text.ts";
import type { TextStyle, Piece } from "./terminal-text.ts";

/** A scroll position within this distance of the end counts as the end. */
const nearEndPx = 40;

interface Props {
  readonly log: LogText;
  readonly label: string;
  /** The text to highlight, matched case-insensitively. */
  readonly search: string;
  /** The number of the line to scroll into view, if any. */
  readonly current: number | undefined;
  readonly isWrapped: boolean;
  /** Whether the view scrolls as the log grows. This is true while the user stays at the end. */
  readonly isFollowing: boolean;
  readonly follow: (isFollowing: boolean) => void;
  /** Shown while the log is empty. */
  readonly empty: string;
}

/** Renders log lines with terminal colours. Program output is always treated as text, never as markup. */
export function LogLines({ log, label, search, current, isWrapped, isFollowing, follow, empty }: Props): ReactNode {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = box.current;
    if (element && isFollowing) element.scrollTop = element.scrollHeight;
  }, [log, isFollowing, isWrapped]);
  useEffect(() => {
    if (current !== undefined) box.current?.querySelector(`[data-line="${current}"]`)?.scrollIntoView({ block: "center" });
  }, [current]);
  const isEmpty = log.blocks.length === 0 && log.rest === "";
  return (
    <div
      ref={box}
      className={isWrapped ? "log wrapped" : "log"}
      tabIndex={0}
      role="region"
      aria-label={label}
      onScroll={({ currentTarget: at }) => {
        const isAtEnd = at.scrollHeight - at.scrollTop - at.clientHeight < nearEndPx;
        if (isAtEnd !== isFollowing) follow(isAtEnd);
      }}
    >
      {isEmpty && <span className="t-faint">{empty}</span>}
      {log.blocks.map((block) => (
        <Lines
          key={block.from}
          block={block}
          search={search}
          current={current !== undefined && current >= block.from && current < block.from + block.lines.length ? current : -1}
        />
      ))}
      {log.rest !== "" && <div className="log-block">{log.rest}</div>}
    </div>
  );
}

interface LinesProps {
  readonly block: Block;
  readonly search: string;
  readonly current: number;
}

/** Memoized, so that a block is only re-rendered when it changes. */
const Lines = memo(function Lines({ block, search, current }: LinesProps): ReactNode {
  return (
    <div className="log-block">
      {block.lines.map((line, i) => {
        const number = block.from + i;
        const isFound = search !== "" && line.some(({ text }) => text.toLowerCase().includes(search.toLowerCase()));
        return (
          <div key={number} data-line={isFound ? number : undefined} className={number === current ? "log-current" : undefined}>
            {line.map((piece, at) => (
              <StyledText key={at} piece={piece} search={isFound ? search : ""} />
            ))}
            {"\n"}
          </div>
        );
      })}
    </div>
  );
});

function StyledText({ piece: { text, style }, search }: { piece: Piece; search: string }): ReactNode {
  const shown = search === "" ? text : marked(text, search);
  const className = classOf(style);
  return className === "" ? shown : <span className={className}>{shown}</span>;
}

function classOf({ colour, background, isBold, isFaint }: TextStyle): string {
  return [
    colour !== undefined && `t${colour % 8}`,
    background !== undefined && `b${background % 8}`,
    isBold && "t-bold",
    isFaint && "t-faint",
  ]
    .filter(Boolean)
    .join(" ");
}

function marked(text: string, search: string): ReactNode[] {
  const [lower, wanted] = [text.toLowerCase(), search.toLowerCase()];
  const parts: ReactNode[] = [];
  let from = 0;
  for (let at = lower.indexOf(wanted); at >= 0; at = lower.indexOf(wanted, from)) {
    parts.push(text.slice(from, at), <mark key={at}>{text.slice(at, at + wanted.length)}</mark>);
    from = at + wanted.length;
  }
  parts.push(text.slice(from));
  return parts;
}
