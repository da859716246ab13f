import { messages } from "./messages.ts";
import { isGateway } from "./session.ts";

/** Which daemon serves a page: Marathon serves "services" and the master serves "cluster". */
export type Side = "services" | "cluster";

export interface RailEntry {
  readonly key: string;
  readonly side: Side;
  readonly text: string;
  /** The page's path, relative to the web UI of the daemon that serves the page. */
  readonly path: string;
  /** The global keyboard shortcut for the page. */
  readonly keys?: string;
  /** Additional path prefixes that belong to this entry. */
  readonly covers?: readonly string[];
  readonly tabText?: string;
  readonly needsClusterApi?: boolean;
  readonly isForAdmins?: boolean;
}

/** A link in the rail. Its pages are tabs. */
export interface RailGroup {
  readonly half: Side;
  /** With only one page, the link has that page's text. */
  readonly text?: string;
  readonly entries: readonly RailEntry[];
  /** Whether narrow screens hide the link behind "More". */
  readonly isWide?: boolean;
}

const ofMarathon = (key: PageName, path: string, more?: Partial<RailEntry>): RailEntry => ({
  key,
  side: "services",
  text: messages[key],
  path,
  ...more,
});
const ofMaster = (key: PageName, path: string, keys?: string): RailEntry =>
  ofMarathon(key, path, { side: "cluster", ...(keys && { keys }) });
type PageName = { [K in keyof typeof messages]: (typeof messages)[K] extends string ? K : never }[keyof typeof messages];
const [isWide, needsClusterApi] = [true, true];

/** Add new pages here. */
export const railGroups: readonly RailGroup[] = [
  {
    half: "services",
    entries: [ofMarathon("applications", "/", { keys: "g a", covers: ["/apps", "/projects", "/releases", "/create", "/plan"] })],
  },
  { half: "services", isWide, entries: [ofMarathon("jobs", "/jobs", { keys: "g j" })] },
  { half: "services", isWide, entries: [ofMarathon("secrets", "/secrets", { keys: "g s" })] },
  {
    half: "services",
    isWide,
    text: messages.images,
    entries: [ofMarathon("images", "/images"), ofMarathon("artifacts", "/artifacts")],
  },
  { half: "services", isWide, entries: [ofMarathon("volumes", "/volumes", { keys: "g p" })] },
  { half: "services", entries: [ofMarathon("deployments", "/deployments", { keys: "g d" })] },
  {
    half: "services",
    isWide,
    text: messages.events,
    entries: [ofMarathon("appEvents", "/events", { keys: "g e" }), ofMaster("clusterEvents", "/events", "g v")],
  },
  { half: "cluster", entries: [ofMaster("overview", "/", "g o")] },
  {
    half: "cluster",
    text: messages.machines,
    entries: [
      ofMarathon("machineHealth", "/cluster", { needsClusterApi }),
      { ...ofMaster("agents", "/agents", "g n"), tabText: messages.machineResources },
    ],
  },
  {
    half: "cluster",
    isWide,
    text: messages.teams,
    entries: [ofMarathon("teams", "/teams", { needsClusterApi }), ofMaster("usage", "/usage")],
  },
  {
    half: "cluster",
    isWide,
    text: messages.frameworks,
    entries: [
      ofMaster("frameworks", "/frameworks", "g f"),
      ofMaster("tasks", "/tasks", "g t"),
      ofMaster("roles", "/roles", "g r"),
      ofMaster("offers", "/offers"),
      ofMaster("maintenance", "/maintenance", "g m"),
    ],
  },
  {
    half: "cluster",
    isWide,
    text: messages.settings,
    entries: [
      ofMarathon("settings", "/settings", { needsClusterApi, isForAdmins: true }),
      ofMarathon("notifications", "/notifications", { needsClusterApi }),
      ofMarathon("access", "/access", { needsClusterApi }),
    ],
  },
];

export const railEntries = railGroups.flatMap(({ entries }) => entries);

/** Whether a page belongs to an entry, so that the entry is highlighted as current. */
export function isWithin({ path, covers = [] }: Pick<RailEntry, "path" | "covers">, page: string): boolean {
  return (
    page === path || [...(path === "/" ? [] : [path]), ...covers].some((part) => page === part || page.startsWith(`${part}/`))
  );
}

/**
 * Builds the URL of a page in the other daemon's web UI: Marathon's from the master's UI, or the reverse. The base URL is
 * supplied at registration and is untrusted, so only http and https are allowed.
 * @param base the URL that the other daemon advertises, such as `http://10.0.0.1:5050/`
 */
export function pageAt(base: string, path: string): string | undefined {
  if (isGateway) return `${location.pathname.endsWith("/") ? "cluster" : "./"}#${path.replace(/^#/, "")}`;
  let url: URL;
  try {
    url = new URL(base);
  } catch {
    return undefined;
  }
  if (url.protocol !== "http:" && url.protocol !== "https:") return undefined;
  url.hash = path;
  return url.href;
}
