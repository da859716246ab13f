import { Link } from "@tanstack/react-router";
import { type ReactNode, useEffect, useRef } from "react";
import { numberText } from "./language.ts";

export interface Tab {
  readonly key: string;
  readonly text: string;
  readonly count?: number;
}

interface Props {
  readonly label: string;
  readonly tabs: readonly Tab[];
  readonly value: string;
}

/** Parts of one page. Each has an address of its own: the page's, with `?tab=`. */
export function Tabs({ label, tabs, value }: Props): ReactNode {
  const bar = useRef<HTMLElement>(null);
  // A narrow screen has no room for all of them: the one that is open comes into sight.
  useEffect(() => {
    const open = bar.current?.querySelector<HTMLElement>("[aria-current]");
    if (bar.current && open) bar.current.scrollLeft = open.offsetLeft - (bar.current.clientWidth - open.offsetWidth) / 2;
  }, [value]);
  return (
    <nav ref={bar} className="tabs" aria-label={label}>
      {tabs.map((tab, i) => (
        <Link
          key={tab.key}
          to="."
          search={((now: object) => ({ ...now, tab: i === 0 ? undefined : tab.key })) as never}
          activeOptions={{ exact: true }} // Else the first one, which adds nothing to the address, would always be the current one.
          aria-current={tab.key === value ? "page" : undefined}
          replace
        >
          {tab.text}
          {tab.count !== undefined && <span className="amount">{numberText(tab.count)}</span>}
        </Link>
      ))}
    </nav>
  );
}
