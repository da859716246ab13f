/** The top-level apps, groups and artifact directories of the examples. */
const names = "(?:cassandra|elasticsearch|greedy|hadoop|mpi|spark)";

/**
 * Moves the IDs, artifact paths, DNS names and roles in a file of an example into a group.
 * @param group such as `/data` or `/data/etl`
 */
export function intoGroup(text: string, group: string): string {
  const segments = group.split("/").filter(Boolean);
  if (segments.length === 0) return text;
  return text
    .replace(new RegExp(`(?<=[\\s"'\`]|artifact://)(?=/${names}\\b)`, "g"), `/${segments.join("/")}`)
    .replace(new RegExp(`(?<=${names})(?=\\.mesolite\\.internal)`, "g"), `.${segments.toReversed().join(".")}`)
    .replace(/(?=\bbatch\.backlog\b)/g, `${segments.join(".")}.`)
    .replace(/(?<=\brole=)(?=spark|mpi)/g, `${segments[0]}/`);
}
