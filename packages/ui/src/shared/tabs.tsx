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

/** The tabs of a page. Each tab has its own URL, which is the page's URL plus `?tab=`. */
export function Tabs({ label, tabs, value }: Props): ReactNode {
  const bar = useRef<HTMLElement>(null);
  // Scroll the active tab into view, because not all tabs fit on a narrow screen.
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
          activeOptions={{ exact: true }} // Otherwise the first tab, which adds nothing to the URL, would always be active.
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
