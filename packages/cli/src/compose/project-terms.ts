import { type ConvertedProject, positionOfField, problemLine } from "@mesolite/compose";

/** Rewrites an error message of Marathon so that it refers to the project's files. An unknown message is returned unchanged. */
export function inProjectTerms(message: string, project: ConvertedProject): string {
  return message.replace(/^.+$/gm, (line) => lineInProjectTerms(line, project));
}

function lineInProjectTerms(message: string, project: ConvertedProject): string {
  const [, id = "", path = "", reason = ""] = /'(\/[^']*)' is not allowed: (\/\S+ )?(.*)/s.exec(message) ?? [];
  const source = project.sources.get(id);
  if (!source) return withAppIds(message, project);
  const text = path === "" ? reason : `${path.startsWith("/user") ? "the user" : "this setting"} ${reason}`;
  return problemLine({ ...positionOfField(source, path), severity: "error", message: text });
}

/** Replaces the positions of apps in an error message of Marathon, such as `/apps(1)/mem`, with their IDs. */
function withAppIds(message: string, { group }: ConvertedProject): string {
  return message.replace(/^( *)\/apps\((\d+)\)\/?/gm, (path, indent: string, index: string) => {
    const id = group.apps[Number(index)]?.["id"];
    return typeof id === "string" ? `${indent}${id}: /` : path;
  });
}
