import { invalidIdError, invalidIdText } from "@mesolite/api/errors";

interface Problem {
  readonly message?: unknown;
  readonly details?: unknown;
}

/** Readable messages for Marathon's validation error codes. */
const messages: Readonly<Record<string, string>> = {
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
  [invalidIdError]: invalidIdText,
};

function describeErrors(errors: readonly string[]): string {
  const shown = errors.filter((error) => !/^'.*' is undefined on object: /s.test(error) || errors.length === 1);
  return shown.map((error) => messages[error] ?? error).join("; ");
}

/** Formats an error response from Marathon: its message, followed by one line for each invalid field. */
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
    detail.errors === undefined ? JSON.stringify(detail) : `${detail.path}: ${describeErrors(detail.errors)}`,
  );
  return [message, ...lines].join("\n  ");
}
