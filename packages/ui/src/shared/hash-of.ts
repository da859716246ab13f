import { defaultStringifySearch } from "@tanstack/react-router";

/** Builds the URL fragment of a page in the same format as the router: `#/agents/ID?tab=tasks`. */
export function hashOf(
  path: string,
  params: Readonly<Record<string, string>> = {},
  search: Readonly<Record<string, string>> = {},
): string {
  const filled = path.replace(/\$(\w+)/g, (_, name: string) => encodeURIComponent(params[name] ?? ""));
  return `#${filled}${defaultStringifySearch(search)}`;
}
