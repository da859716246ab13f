/**
 * Locates a program that a daemon starts as a separate process or thread. The program is in the same directory as the calling
 * module, in both the compiled and the bundled layout. If tests run the calling module from source, the compiled program is
 * returned.
 * @param moduleUrl the caller's `import.meta.url`
 * @param name the program's module name, without the extension
 * @returns a file URL
 */
export function programBeside(moduleUrl: string, name: string): string {
  const directory = moduleUrl.slice(0, moduleUrl.lastIndexOf("/") + 1);
  const compiled = moduleUrl.endsWith(".ts") ? directory.replace(/\/src\/(?!.*\/src\/)/, "/dist/") : directory;
  return `${compiled}${name}.js`;
}
