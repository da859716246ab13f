import type { ReactNode } from "react";
import { numberText, switchLanguage } from "./language.ts";
import { PlainLink } from "./plain-link.tsx";
import { type RailEntry, type Side, clusterEntries, isWithin, pageAt, railEntries } from "./rail.ts";
import { type Scheme, chooseScheme } from "./scheme.ts";
import { messages } from "./messages.ts";

export interface RailProps {
  /** Which daemon serves this page. */
  readonly side: Side;
  /** The other daemon's URL: null if there is none, undefined while it is not yet known. */
  readonly otherUrl: string | null | undefined;
  /** The counts shown next to the navigation entries, by entry key. */
  readonly counts?: Readonly<Record<string, number | undefined>>;
  readonly hasClusterApi?: boolean;
  readonly isAdmin?: boolean;
  readonly isLive: boolean;
  /** Content for the foot of the navigation rail, such as the current leader. */
  readonly foot?: ReactNode;
  /** The current path, such as `/deployments`. */
  readonly page: string;
  readonly scheme: Scheme;
}

interface Props extends RailProps {
  /** Narrow screens fit only some of the links. `showMore` reveals the rest. */
  readonly isMoreShown: boolean;
  readonly showMore: () => void;
  readonly children: ReactNode;
}

/** The layout of every page: the navigation rail, with sections for Marathon and the master, and the content next to it. */
export function FrameLayout({ isMoreShown, showMore, children, ...rail }: Props): ReactNode {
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
  return (["services", "cluster"] as const).map((side) => <RailSection key={side} {...props} half={side} />);
}

function RailSection({ half, side, otherUrl, counts, page, hasClusterApi, isAdmin }: RailProps & { half: Side }): ReactNode {
  const isOwn = half === side;
  const missing = otherUrl === undefined ? messages.looking : half === "services" ? messages.noMarathon : messages.noMaster;
  return (
    <>
      <p className="half">{messages[half]}</p>
      {half === "cluster" &&
        hasClusterApi &&
        clusterEntries
          .filter((entry) => isAdmin || !entry.isForAdmins)
          .map((entry) => <OwnLink key={entry.key} entry={entry} page={page} amount={undefined} />)}
      {!isOwn && typeof otherUrl !== "string" ? (
        <p className="missing">{missing}</p>
      ) : (
        railEntries
          .filter((entry) => entry.side === half)
          // A narrow screen fits only one link to the other daemon's pages.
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

/** The Mesolite logo: a spray of needles. */
function Mark(): ReactNode {
  return (
    <svg viewBox="0 0 20 20" aria-hidden>
      <path d="M10 18V2M10 18 4.2 4.6M10 18l5.8-13.4M10 18 1.6 9.4M10 18l8.4-8.6" />
    </svg>
  );
}
