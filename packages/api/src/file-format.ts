/** Recognizes the files of other orchestrators. No definition is mistaken for one, because a definition has a top-level `id`. */

export type ForeignFormat = "compose" | "kubernetes" | "nomad";
export type FileFormat = "definition" | ForeignFormat;

/**
 * Recognizes a text that is not JSON without parsing it, because HCL and Helm templates are not valid YAML.
 * @returns undefined if the top-level keys must decide
 */
export function formatOfText(text: string): FileFormat | undefined {
  if (/^id\s*:/m.test(text) && !/^services\s*:/m.test(text)) return "definition";
  if (/^apiVersion\s*:/m.test(text) && /^kind\s*:/m.test(text)) return "kubernetes";
  return /^job[ \t]+("[^"\n]*"|[\w[][^\n:{]*)\s*\{/m.test(text) ? "nomad" : undefined;
}

/** Returns undefined if none of the top-level keys identifies a format. */
export function formatOfKeys(keys: readonly string[]): FileFormat | undefined {
  if (keys.includes("id")) return "definition";
  if (keys.includes("apiVersion") && keys.includes("kind")) return "kubernetes";
  if (keys.some((key) => ["Job", "job", "TaskGroups"].includes(key))) return "nomad";
  return keys.includes("services") || keys.includes("include") ? "compose" : undefined;
}

/** Recognizes a list by its first item. A Compose file is never a list. */
export function formatOfJson(json: unknown): FileFormat | undefined {
  const first: unknown = Array.isArray(json) ? json[0] : json;
  const format = typeof first === "object" && first !== null ? formatOfKeys(Object.keys(first)) : undefined;
  return format === "compose" && Array.isArray(json) ? undefined : format;
}

const references = "docs/reference/app-fields.md, and job-fields.md or pod-fields.md in the same directory";

/**
 * Returns the lines of an error message that names the format and says what to do.
 * @param subject the start of the first sentence, such as a file name
 */
export function foreignFormatLines(subject: string, format: ForeignFormat): readonly string[] {
  if (format === "compose")
    return [
      `${subject} is a Compose file, which only the command line and "Create, Compose project" in the web UI read.`,
      'Run "mesolite apply compose.yaml" to deploy it, or "mesolite convert compose.yaml" to print the equivalent definitions.',
    ];
  const [name, equivalents] =
    format === "kubernetes"
      ? ["a Kubernetes manifest", "A Deployment, StatefulSet or DaemonSet corresponds to an app, and a Job or CronJob to a job"]
      : [
          "a Nomad job",
          "A service or system job corresponds to an app, a group of several tasks to a pod, and a batch job to a job",
        ];
  return [
    `${subject} is ${name}, which Mesolite does not read. Write a Mesolite definition or a Compose file instead.`,
    `${equivalents}.`,
    `The fields are listed in ${references}.`,
  ];
}
