/** The last services, as JSON lines: a header, and then changes in the format of the watch stream. */
import { type FollowedService, isServiceChange, Snapshot } from "./followed-service.ts";

interface CachedServices {
  readonly frameworkId: string | undefined;
  readonly services: ReadonlyMap<string, FollowedService>;
}

const format = 1;
const endpointsPerLine = 200;

/** @throws if a line is invalid */
export async function parseServiceLines(
  lines: AsyncIterable<string>,
): Promise<{ readonly frameworkId: string | undefined; readonly snapshot: Snapshot }> {
  const snapshot = new Snapshot();
  let header: { readonly format?: unknown; readonly frameworkId?: string } | undefined;
  for await (const line of lines) {
    const value: unknown = JSON.parse(line);
    if (header === undefined) header = value ?? {};
    else if (isServiceChange(value)) snapshot.add(value);
    else throw new Error("a line is not a valid service");
    if (header.format !== format) throw new Error("the format is unknown");
  }
  return { frameworkId: header?.frameworkId, snapshot };
}

export function* serviceLines({ frameworkId, services }: CachedServices): Generator<string> {
  yield JSON.stringify({ format, frameworkId });
  for (const { endpoints: byId, ...definition } of [...services.values()]) {
    const all = [...byId.values()];
    for (let start = 0; start === 0 || start < all.length; start += endpointsPerLine) {
      const endpoints = all.slice(start, start + endpointsPerLine);
      yield JSON.stringify({ id: definition.id, ...(start === 0 && { definition }), endpoints, removedEndpoints: [] });
    }
  }
}
