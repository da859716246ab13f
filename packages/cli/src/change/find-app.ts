import { known } from "../cluster/request.ts";
import { CommandError } from "../report.ts";

/** The parts of a group, app or pod that are read. */
export interface Definition {
  readonly version?: string;
  readonly upgradeStrategy?: { readonly canary?: unknown };
  readonly apps?: readonly unknown[];
  readonly pods?: readonly unknown[];
  readonly groups?: readonly Definition[];
}

const kinds = ["apps", "pods", "groups"] as const;

export interface Found {
  readonly kind: (typeof kinds)[number];
  readonly id: string;
  /** As Marathon shows it. */
  readonly definition: Definition;
}

/** The id of what somebody names with or without the slash before it. */
export function idOf(name: string): string {
  const id = `/${name.replace(/^\/+|\/+$/g, "")}`;
  if (id === "/") throw new CommandError("Specify an app ID, such as /shop/web");
  return id;
}

/** An app, a pod or a group. */
export async function find(name: string, marathon: string): Promise<Found | undefined> {
  const id = idOf(name);
  for (const kind of kinds) {
    const found = await known<Definition & { readonly app?: Definition }>(`${marathon}/v2/${kind}${id}`, "--marathon");
    if (found) return { kind, id, definition: found.app ?? found };
  }
  return undefined;
}

/** @throws CommandError for what is no app or pod */
export async function findApp(name: string, marathon: string): Promise<Found> {
  const found = await find(name, marathon);
  if (!found) throw new CommandError(`App ${name} not found. Run "mesolite ps" to list running apps`);
  if (found.kind === "groups") throw new CommandError(`${found.id} is a group. Specify one of its apps`);
  return found;
}
