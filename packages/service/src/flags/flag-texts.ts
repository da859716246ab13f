import type { Flags } from "@mesolite/runtime";

/**
 * Returns the flag values for `/flags` and `/state`, whose readers must not see passwords. Credentials are removed from URLs such
 * as `zk://NAME:PASSWORD@HOST`, and inline Docker configuration is hidden.
 */
export function flagTexts(flags: Pick<Flags, "effective">): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(flags.effective()).map(([name, text]) => [
      name,
      name === "docker_config" && text.trimStart().startsWith("{") ? "{…}" : text.replace(/(\w:\/\/)[^/@\s"]*@/g, "$1"),
    ]),
  );
}
