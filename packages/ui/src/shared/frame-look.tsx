import type { ReactNode } from "react";
import { numberText, switchLanguage } from "./language.ts";
import { PlainLink } from "./plain-link.tsx";
import { type RailEntry, type Side, isWithin, pageAt, railEntries } from "./rail.ts";
import { type Scheme, chooseScheme } from "./scheme.ts";
import { messages } from "./messages.ts";

export interface RailProps {
  /** Whose daemon serves this page. */
  readonly side: Side;
  /** The other daemon's address; null when there is none, undefined while that is not known yet. */
  readonly otherUrl: string | null | undefined;
  /** Numbers beside the rail's entries, by their keys. */
  readonly counts?: Readonly<Record<string, number | undefined>>;
  readonly isLive: boolean;
  /** Who leads, or what else is to be said at the foot of the rail. */
  readonly foot?: ReactNode;
  /** Where one is, as in `/deployments`. */
  readonly page: string;
  readonly scheme: Scheme;
}

interface Props extends RailProps {
  /** Narrow screens have room for some links only: the others are shown by `showMore`. */
  readonly isMoreShown: boolean;
  readonly showMore: () => void;
  readonly children: ReactNode;
}

/** What the frame of every page looks like: the rail with both halves of the product, and the page beside it. */
export function FrameLook({ isMoreShown, showMore, children, ...rail }: Props): ReactNode {
  return (
    <div className="shell">
      <nav className="rail" aria-label={messages.main}>
        <PlainLink className="brand" to="/">
          <Mark />
          {"Mesolite"}
        </PlainLink>
        <RailLinks {...rail} />
        <button type="button" className="rail-link rail-more" aria-expanded={isMoreShown} onClick={showMore}>
          {messages.more}
        </button>
        <RailFoot {...rail} />
      </nav>
      <main>{children}</main>
    </div>
  );
}

export function RailLinks(props: RailProps): ReactNode {
  return (["services", "cluster"] as const).map((side) => <Half key={side} {...props} half={side} />);
}

function Half({ half, side, otherUrl, counts, page }: RailProps & { half: Side }): ReactNode {
  const isOwn = half === side;
  const missing = otherUrl === undefined ? messages.looking : half === "services" ? messages.noMarathon : messages.noMaster;
  return (
    <>
      <p className="half">{messages[half]}</p>
      {!isOwn && typeof otherUrl !== "string" ? (
        <p className="missing">{missing}</p>
      ) : (
        railEntries
          .filter((entry) => entry.side === half)
          // A narrow screen has room for one page of the other half.
          .map((entry, i) => (isOwn || i === 0 ? entry : { ...entry, isWide: true }))
          .map((entry) =>
            isOwn ? (
              <OwnLink key={entry.key} entry={entry} page={page} amount={counts?.[entry.key]} />
            ) : (
              <a key={entry.key} className={classOf(entry)} href={pageAt(otherUrl ?? "", entry.path)}>
                {entry.text}
              </a>
            ),
          )
      )}
    </>
  );
}

function OwnLink({ entry, page, amount }: { entry: RailEntry; page: string; amount: number | undefined }): ReactNode {
  return (
    <PlainLink className={classOf(entry)} to={entry.path} isCurrent={isWithin(entry, page)}>
      {entry.text}
      {amount !== undefined && <span className="amount">{numberText(amount)}</span>}
    </PlainLink>
  );
}

function classOf({ isWide }: RailEntry): string {
  return isWide ? "rail-link wide" : "rail-link";
}

export function RailFoot({ isLive, foot, scheme }: RailProps): ReactNode {
  return (
    <div className="rail-foot">
      <p role="status">
        <span className={isLive ? "dot" : "dot off"} />
        {isLive ? messages.live : messages.notLive}
        {foot !== undefined && <> · {foot}</>}
      </p>
      <div className="choices">
        <button type="button" onClick={switchLanguage}>
          {messages.otherLanguage}
        </button>
        <button type="button" onClick={() => chooseScheme(scheme === "dark" ? "light" : "dark")}>
          {scheme === "dark" ? messages.toLight : messages.toDark}
        </button>
      </div>
    </div>
  );
}

/** The mark of the house: needles of one branch. */
function Mark(): ReactNode {
  return (
    <svg viewBox="0 0 20 20" aria-hidden>
      <path d="M10 18V2M10 18 4.2 4.6M10 18l5.8-13.4M10 18 1.6 9.4M10 18l8.4-8.6" />
    </svg>
  );
}
