import { messages } from "./messages.ts";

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
  /** Whether narrow screens hide the entry behind "More". */
  readonly isWide?: boolean;
  readonly isForAdmins?: boolean;
}

/** The entries of the navigation rail. Add new pages here. */
export const railEntries: readonly RailEntry[] = [
  {
    key: "applications",
    side: "services",
    text: messages.applications,
    path: "/",
    keys: "g a",
    covers: ["/apps", "/create", "/plan"],
  },
  { key: "jobs", side: "services", text: messages.jobs, path: "/jobs", keys: "g j", isWide: true },
  { key: "secrets", side: "services", text: messages.secrets, path: "/secrets", keys: "g s", isWide: true },
  { key: "images", side: "services", text: messages.images, path: "/images", isWide: true },
  { key: "artifacts", side: "services", text: messages.artifacts, path: "/artifacts", isWide: true },
  { key: "volumes", side: "services", text: messages.volumes, path: "/volumes", keys: "g p", isWide: true },
  { key: "deployments", side: "services", text: messages.deployments, path: "/deployments", keys: "g d" },
  { key: "events", side: "services", text: messages.events, path: "/events", keys: "g e", isWide: true },
  { key: "overview", side: "cluster", text: messages.overview, path: "/", keys: "g o" },
  { key: "agents", side: "cluster", text: messages.agents, path: "/agents", keys: "g n" },
  { key: "tasks", side: "cluster", text: messages.tasks, path: "/tasks", keys: "g t", isWide: true },
  { key: "frameworks", side: "cluster", text: messages.frameworks, path: "/frameworks", keys: "g f", isWide: true },
  { key: "roles", side: "cluster", text: messages.roles, path: "/roles", keys: "g r", isWide: true },
  { key: "usage", side: "cluster", text: messages.usage, path: "/usage", isWide: true },
  { key: "offers", side: "cluster", text: messages.offers, path: "/offers", isWide: true },
  { key: "clusterEvents", side: "cluster", text: messages.clusterEvents, path: "/events", keys: "g v", isWide: true },
  { key: "maintenance", side: "cluster", text: messages.maintenance, path: "/maintenance", keys: "g m", isWide: true },
];

/** Marathon serves these pages if it has a cluster API. They are listed with the master's pages, which describe the cluster too. */
export const clusterEntries: readonly RailEntry[] = [
  { key: "machines", side: "services", text: messages.machines, path: "/cluster", isWide: true },
  { key: "teams", side: "services", text: messages.teams, path: "/teams", isWide: true },
  { key: "settings", side: "services", text: messages.settings, path: "/settings", isWide: true, isForAdmins: true },
];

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
