import type { Flags } from "@mesolite/runtime";

/** What `/flags` and `/state` show of the flags, to who may not know a password: of `zk://NAME:PASSWORD@HOST` the host, and no JSON that has logins. */
export function flagTexts(flags: Pick<Flags, "effective">): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(flags.effective()).map(([name, text]) => [
      name,
      name === "docker_config" && text.trimStart().startsWith("{") ? "{…}" : text.replace(/(\w:\/\/)[^/@\s"]*@/g, "$1"),
    ]),
  );
}
