import { constants } from "node:fs";

const letters: Readonly<Record<number, string>> = {
  [constants.S_IFDIR]: "d",
  [constants.S_IFREG]: "-",
  [constants.S_IFLNK]: "l",
  [constants.S_IFIFO]: "p",
  [constants.S_IFSOCK]: "s",
  [constants.S_IFCHR]: "c",
  [constants.S_IFBLK]: "b",
};

/** Formats a file mode like `ls -l`, as in `-rw-r--r--`. Like Mesos, it omits the setuid, setgid and sticky bits. */
export function modeText(mode: number): string {
  const bits = [..."rwxrwxrwx"].map((letter, i) => (mode & (1 << (8 - i)) ? letter : "-")).join("");
  return (letters[mode & constants.S_IFMT] ?? "?") + bits;
}
