import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { readTextFile } from "@mesolite/runtime";
import { splitLines } from "@mesolite/base";

/** One file of a folder of settings: its name is a flag's, its content the value. */
export interface SettingFile {
  readonly name: string;
  readonly path: string;
  /** Without the blanks and line ends around it. */
  readonly text: string;
}

/** What editors, package managers and careful people leave beside a file. */
const leftover = /^\.|~$|^#.*#$|\.(sw[a-p]|bak|backup|orig|old|save|tmp|dpkg-[a-z]+|ucf-[a-z]+|rpm(new|save|orig))$/i;

/** The files of a folder in the order of their names; none when there is no such folder. What is no setting is named in `passedOver`. */
export function settingFiles(
  folder: string,
  knownFolders: readonly string[] = [],
): { readonly files: readonly SettingFile[]; readonly passedOver: readonly string[] } {
  const files: SettingFile[] = [];
  const passedOver: string[] = [];
  for (const name of namesIn(folder)) {
    const path = join(folder, name);
    const isOne = isFile(path);
    if (isOne && !leftover.test(name)) files.push({ name, path, text: readSetting(path) ?? "" });
    else if (isOne || !knownFolders.includes(name)) passedOver.push(path);
  }
  return { files, passedOver };
}

/**
 * The content of one file, without the blanks and line ends around it; undefined when there is no such file.
 * @throws Error that names the file and what is wrong with it
 */
export function readSetting(path: string): string | undefined {
  if (!isFile(path)) return undefined;
  try {
    return splitLines(readTextFile(path)).join("\n").trim();
  } catch (error) {
    throw new Error(`${path}: ${(error as Error).message}`, { cause: error });
  }
}

export function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
}

function namesIn(folder: string): readonly string[] {
  return statSync(folder, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(folder).toSorted() : [];
}
