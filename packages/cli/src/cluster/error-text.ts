interface Problem {
  readonly message?: unknown;
  readonly details?: unknown;
}

/** Marathon's programs know these; people do not. */
const words: Readonly<Record<string, string>> = {
  "error.path.missing": "is missing",
  "error.expected.jsnumber": "must be a number",
  "error.expected.int": "must be a whole number",
  "error.expected.jsstring": "must be a string",
  "error.expected.jsboolean": "must be true or false",
  "error.expected.jsarray": "must be a list",
  "error.expected.jsobject": "must be an object",
  "error.expected.value": "has an invalid value",
  "error.min": "is too small",
  "error.max": "is too large",
  "error.minLength": "is too short",
  "error.maxLength": "is too long",
  "error.pattern": "has an invalid format",
};

function inWords(errors: readonly string[]): string {
  const told = errors.filter((error) => !/^'.*' is undefined on object: /s.test(error) || errors.length === 1);
  return told.map((error) => words[error] ?? error).join("; ");
}

/** What Marathon says against a request, in lines for people: its sentence, then what is wrong with which field. */
export function problemText(body: string): string {
  let problem: Problem;
  try {
    problem = JSON.parse(body) as Problem;
  } catch {
    return body.trim();
  }
  const { message, details } = problem ?? {};
  if (typeof message !== "string") return body.trim();
  if (typeof details === "string") return `${message}: ${details}`;
  if (!Array.isArray(details)) return message;
  const lines = details.map((detail: { readonly path?: string; readonly errors?: readonly string[] }) =>
    detail.errors === undefined ? JSON.stringify(detail) : `${detail.path}: ${inWords(detail.errors)}`,
  );
  return [message, ...lines].join("\n  ");
}
