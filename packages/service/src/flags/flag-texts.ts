import type { Flags } from "@mesolite/runtime";

/**
 * Returns the flag values to show in `/flags` and `/state`, without passwords. Credentials are removed from URLs such as
 * `zk://NAME:PASSWORD@HOST`, and inline Docker configuration is hidden.
 */
export function flagTexts(flags: Pick<Flags, "effective">): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(flags.effective()).map(([name, text]) => [
      name,
      name === "docker_config" && text.trimStart().startsWith("{") ? "{…}" : text.replace(/(\w:\/\/)[^/@\s"]*@/g, "$1"),
    ]),
  );
}
