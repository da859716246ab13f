import { ok } from "@mesolite/base";
import { convertCompose, type ConvertedProject } from "../src/convert-compose.ts";
import type { ComposeInput } from "../src/load-project.ts";
import { problemLine } from "../src/problems.ts";

export interface Surroundings {
  /** The content of other files, by path. */
  readonly files?: Readonly<Record<string, string>>;
  readonly environment?: Readonly<Record<string, string>>;
  readonly override?: string;
  readonly options?: Partial<ComposeInput>;
  readonly cluster?: ComposeInput["cluster"];
  readonly network?: ComposeInput["network"];
}

/** Converts the file /home/shop/compose.yaml. */
export function converted(
  text: string,
  { files = {}, environment = {}, override, options, cluster, network }: Surroundings = {},
): { project: ConvertedProject | undefined; problems: string[] } {
  const { project, problems } = convertCompose({
    files: [{ file: "compose.yaml", text }, ...(override === undefined ? [] : [{ file: "prod.yaml", text: override }])],
    workingDirectory: "/home/shop",
    environment,
    cluster,
    network,
    readFile: (path) => (files[path] === undefined ? undefined : ok(Buffer.from(files[path]))),
    ...options,
  });
  return { project, problems: problems.map(problemLine) };
}
