/** The categories that events can be filtered by. */
export const eventKinds = ["instances", "deployments", "changes", "jobs", "health", "connection"] as const;
export type EventKind = (typeof eventKinds)[number];

/** An event as the UI shows it. */
export interface MarathonEvent {
  readonly type: string;
  readonly atMs: number;
  /** The apps that the event concerns. Empty if it concerns no app or all apps. */
  readonly appIds: readonly string[];
  /** The complete event as Marathon sent it. */
  readonly body: Readonly<Record<string, unknown>>;
  /** Unique within a browser tab. */
  readonly id: number;
}

let lastId = 0;

/** Returns undefined if the text is not a JSON object. */
export function readEvent(text: string, nowMs: number): MarathonEvent | undefined {
  try {
    return eventOf(JSON.parse(text), nowMs);
  } catch {
    return undefined;
  }
}

export function eventOf(body: unknown, nowMs: number): MarathonEvent | undefined {
  if (typeof body !== "object" || body === null) return undefined;
  const fields = body as Record<string, unknown>;
  const atMs = Date.parse(String(fields["timestamp"]));
  return {
    type: String(fields["eventType"] ?? ""),
    atMs: Number.isNaN(atMs) ? nowMs : atMs,
    appIds: appsOf(fields),
    body: fields,
    id: ++lastId,
  };
}

/**
 * Merges the events from before the stream opened with those received afterwards. The result has no duplicates and is sorted
 * newest first.
 */
export function withEarlier(since: readonly MarathonEvent[], earlier: readonly MarathonEvent[]): MarathonEvent[] {
  const key = ({ body }: MarathonEvent): string => JSON.stringify(body);
  const known = new Set(earlier.map(key));
  return [...since.filter((event) => !known.has(key(event))), ...earlier];
}

function appsOf(body: Readonly<Record<string, unknown>>): string[] {
  const own = body["appId"] ?? body["runSpecId"] ?? (body["appDefinition"] as { id?: unknown } | undefined)?.id;
  if (typeof own === "string") return [own];
  const steps =
    (body["plan"] as { steps?: readonly { actions?: readonly { app?: unknown; pod?: unknown }[] }[] } | undefined)?.steps ?? [];
  return [...new Set(steps.flatMap(({ actions = [] }) => actions.map(({ app, pod }) => String(app ?? pod))))];
}
