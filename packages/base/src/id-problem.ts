/** The maximum length of an ID. It equals the file name limit (NAME_MAX), because IDs are used as directory names. */
export const maxIdLength = 255;

/**
 * Validates a task, executor, container or framework ID like Mesos's validateID. Returns an error message, or undefined if it is
 * valid.
 */
export function idProblem(id: string): string | undefined {
  if (id === "") return "ID must not be empty";
  if (id.length > maxIdLength) return `ID must not be longer than ${maxIdLength} characters`;
  if (id === "." || id === "..") return `'${id}' is not allowed as an ID`;
  // oxlint-disable-next-line no-control-regex -- control characters are what is looked for
  if (/[/\\\u0000-\u001f\u007f]/.test(id)) return `'${printable(id)}' contains a slash, a backslash or a control character`;
  return undefined;
}

function printable(id: string): string {
  return JSON.stringify(id).slice(1, -1);
}
