/** Recognizes the files of other orchestrators. No definition is mistaken for one, because a definition has a top-level `id`. */
import { basename } from "node:path";

export type FileFormat = "definition" | "compose" | "kubernetes" | "nomad";

/** @param json the parsed text, or undefined if the text is not JSON */
export async function formatOf(file: string, text: string, json: unknown): Promise<FileFormat> {
  // These patterns come first, because HCL and Helm templates are not valid YAML.
  if (json === undefined) {
    if (/^id\s*:/m.test(text) && !/^services\s*:/m.test(text)) return "definition";
    if (/^apiVersion\s*:/m.test(text) && /^kind\s*:/m.test(text)) return "kubernetes";
    if (/^job[ \t]+("[^"\n]*"|[\w[][^\n:{]*)\s*\{/m.test(text) || /\.nomad(\.hcl)?$/i.test(file)) return "nomad";
  }
  const keys = json === undefined ? await topLevelKeys(text) : Object.keys((Array.isArray(json) ? json[0] : json) ?? {});
  if (keys.includes("id")) return "definition";
  if (keys.includes("apiVersion") && keys.includes("kind")) return "kubernetes";
  if (keys.some((key) => ["Job", "job", "TaskGroups"].includes(key))) return "nomad";
  const hasComposeName = keys.length > 0 && /^(docker-|podman-)?compose[.-]/i.test(basename(file));
  return !Array.isArray(json) && (keys.includes("services") || keys.includes("include") || hasComposeName)
    ? "compose"
    : "definition";
}

async function topLevelKeys(text: string): Promise<readonly string[]> {
  const { isMap, parseAllDocuments } = await import("yaml"); // Loaded on demand, because most files are JSON.
  const contents = parseAllDocuments(text, { uniqueKeys: false }).map((document) => document.contents);
  return contents.find((node) => isMap(node))?.items.map(({ key }) => String(key)) ?? [];
}

const references = "docs/reference/app-fields.md, and job-fields.md or pod-fields.md in the same directory";

export function unsupportedFormatText(file: string, format: "kubernetes" | "nomad"): string {
  const [name, equivalents] =
    format === "kubernetes"
      ? ["a Kubernetes manifest", "A Deployment, StatefulSet or DaemonSet corresponds to an app, and a Job or CronJob to a job"]
      : [
          "a Nomad job",
          "A service or system job corresponds to an app, a group of several tasks to a pod, and a batch job to a job",
        ];
  return `${file} is ${name}, which Mesolite does not read. Write a Mesolite definition or a Compose file instead.\n${equivalents}.\nThe fields are listed in ${references}.`;
}
