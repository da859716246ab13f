/** Parses `.env` and the files of `env_file`. Error messages never quote a line, because it may contain a password. */
import { interpolate, type Variables } from "./interpolate.ts";
import { InvalidValue, type Problems } from "./problems.ts";

const escapes: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", "\\": "\\", '"': '"', $: "$$" };

/**
 * @param outer the variables that values can refer to. They take precedence over earlier lines of the file.
 * @param isRaw whether quotes, comments after a value and dollar signs are part of the value
 * @param values the variables of earlier files, to which this file is added
 * @throws InvalidValue
 */
export function parseEnvFile(
  file: string,
  text: string,
  outer: Variables,
  problems: Problems,
  isRaw = false,
  values = new Map<string, string>(),
): Map<string, string> {
  const variables: Variables = (name) => outer(name) ?? values.get(name);
  const lines = text.split(/\r\n?|\n/);
  problems.budget.spend({ file, line: 1 }, 0, lines.length);
  for (let index = 0; index < lines.length; index++) {
    const position = { file, line: index + 1, path: "" };
    const line = lines[index]?.trimStart() ?? "";
    if (line === "" || line.startsWith("#")) continue;
    const [, name, rest] = /^(?:export\s+)?([\w.[\]-]+)\s*(?:[=:](.*)|#.*)?$/s.exec(line) ?? [];
    if (name === undefined) throw new InvalidValue(position, "expected NAME=VALUE");
    const quote = /^\s*(["'])/.exec(rest ?? "")?.[1];
    let value: string | undefined;
    if (rest === undefined) value = outer(name);
    else if (isRaw) value = rest;
    else if (quote === undefined) value = interpolate(rest.replace(/\s#.*/s, "").trim(), variables, position, problems);
    else {
      // A quoted value can span lines.
      const parts: string[] = [];
      let part = rest.trimStart().slice(1);
      let end: number;
      while ((end = closingQuote(part, quote)) < 0) {
        if (++index === lines.length) throw new InvalidValue(position, `the quote in the value of ${name} is not closed`);
        parts.push(part);
        part = lines[index] ?? "";
      }
      if (!/^\s*(#|$)/.test(part.slice(end + 1)))
        throw new InvalidValue(position, `the value of ${name} has text after its closing quote`);
      const quoted = [...parts, part.slice(0, end)].join("\n");
      value = quote === "'" ? quoted.replaceAll("\\'", "'") : interpolate(unescaped(quoted), variables, position, problems);
    }
    if (value !== undefined) values.set(name, value);
  }
  return values;
}

function closingQuote(text: string, quote: string): number {
  for (let i = 0; i < text.length; i++) {
    if (text[i] === quote) return i;
    if (text[i] === "\\") i++;
  }
  return -1;
}

function unescaped(text: string): string {
  return text.replace(/\\(.)/g, (whole, character: string) => escapes[character] ?? whole);
}
