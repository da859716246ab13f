import type { DataPlan } from "@mesolite/api";

/** Describes what `--data-from` does with each volume. */
export function dataLines({ from, volumes, secrets }: DataPlan): readonly string[] {
  const names = secrets.map((name) => (name.includes("/.env/") ? `the variable ${name.split("/").at(-1)}` : name));
  return [
    `Data from ${from}`,
    ...volumes.map((volume) => `  ${volume.name}: ${volumeText(volume)}`),
    ...(names.length > 0 ? [`  No secret or variable is copied. The data may depend on ${names.join(", ")}`] : []),
  ];
}

function volumeText({ state, source, backup }: DataPlan["volumes"][number]): string {
  const texts: Readonly<Record<typeof state, string>> = {
    filled: `gets the backup of ${source} from ${backup?.time.slice(0, 16).replace("T", " ")} UTC`,
    kept: "already exists, and keeps its data",
    files: "starts with your files",
    empty: "starts empty, because the other project lacks it, or its backups are disabled",
    perInstance: 'starts empty, because each replica has its own. To fill one, use "mesolite volumes restore --from"',
  };
  return texts[state];
}
