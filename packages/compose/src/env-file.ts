/** Parses `.env` and the files of `env_file` as Compose does. Error messages never quote a line, because it may contain a password. */
import { type EnvLine, interpolate, noting, type Variables } from "./interpolate.ts";
import { InvalidValue, type Position, type Problems } from "./problems.ts";

/**
 * Unlike in Compose, the line endings of a file never become part of a value.
 * @param outer the variables that values can refer to. They take precedence over earlier lines of the file.
 * @param isRaw whether a value is all the text after the first `=` of its line
 * @param values the variables of earlier files, to which this file is added
 * @param lines receives the line that sets each variable
 * @throws InvalidValue
 */
export function parseEnvFile(
  file: string,
  text: string,
  outer: Variables,
  problems: Problems,
  isRaw = false,
  values = new Map<string, string>(),
  lines?: Map<string, EnvLine>,
): Map<string, string> {
  const variables: Variables = (name) => outer(name) ?? values.get(name);
  const texts = text.split(/\r\n?|\n/);
  problems.budget.spend({ file, line: 1 }, 0, texts.length);
  for (const { position, name, value, isLiteral } of isRaw ? rawEntries(file, texts) : entries(file, texts, problems)) {
    const uses = new Set<string>();
    const result =
      value === undefined
        ? noting(outer, uses)(name)
        : isLiteral
          ? value
          : interpolate(value, noting(variables, uses), position, problems);
    if (result === undefined) continue;
    values.set(name, result);
    lines?.set(name, { file, uses });
  }
  return values;
}

interface Entry {
  readonly position: Position;
  readonly name: string;
  /** A name without a value passes on the outer variable. */
  readonly value: string | undefined;
  readonly isLiteral: boolean;
}

function* rawEntries(file: string, lines: readonly string[]): Generator<Entry> {
  for (const [index, line] of lines.entries()) {
    const statement = statementOf(line);
    if (statement === "") continue;
    const position = { file, line: index + 1, path: "" };
    const [, name, value] = /^([^= \t]+)(?:=(.*))?$/s.exec(statement) ?? [];
    if (name === undefined) throw new InvalidValue(position, "expected NAME=VALUE");
    yield { position, name, value, isLiteral: true };
  }
}

const assignment =
  /^(?:export[ \t\f]\p{White_Space}*|(?!export[ \t\f]+[=:]))([\p{L}\p{N}_.[\]-]+)\p{White_Space}*(?:[=:][ \t\v\f\x85\xA0]*(.*))?$/su;

function* entries(file: string, lines: readonly string[], problems: Problems): Generator<Entry> {
  for (let index = 0; index < lines.length; index++) {
    /** The variable whose closing quote is on this line. Another assignment can follow it. */
    let previous: string | undefined;
    for (let statement = statementOf(lines[index]!); statement !== "";) {
      const position = { file, line: index + 1, path: "" };
      const [, name, rest] = assignment.exec(statement) ?? [];
      if (name === undefined)
        throw new InvalidValue(
          position,
          previous ? `the value of ${previous} has text after its closing quote` : "expected NAME=VALUE",
        );
      if (previous && rest === undefined) problems.warn(position, `the value of ${previous} ends at its closing quote`);
      const quote = rest?.[0];
      if (rest === undefined || (quote !== '"' && quote !== "'")) {
        const value = rest?.split(" #", 1)[0]?.replace(/(?<!\p{White_Space})\p{White_Space}+$/u, "");
        yield { position, name, value, isLiteral: false };
        break;
      }
      // A quoted value can span lines.
      const parts: string[] = [];
      let part = rest.slice(1);
      let end: number;
      while ((end = closingQuote(part, quote)) < 0) {
        if (++index === lines.length) throw new InvalidValue(position, `the quote in the value of ${name} is not closed`);
        parts.push(part);
        part = lines[index]!;
      }
      const quoted = [...parts, part.slice(0, end)].join("\n");
      yield {
        position,
        name,
        value: quote === "'" ? quoted.replaceAll("\\'", "'") : unescaped(quoted),
        isLiteral: quote === "'",
      };
      [previous, statement] = [name, statementOf(part.slice(end + 1))];
      problems.budget.spend(position, statement.length, 0);
    }
  }
}

/** Returns an empty string for a blank line or a comment. */
function statementOf(line: string): string {
  return line.replace(/^\p{White_Space}*(#.*)?/su, "");
}

function closingQuote(text: string, quote: string): number {
  for (let i = 0; i < text.length; i++) {
    if (text[i] === quote) return i;
    if (text[i] === "\\") i++;
  }
  return -1;
}

const escapes: Readonly<Record<string, string>> = { a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v", $: "$$" };

/** `\0` and three octal digits are a character. Before anything else, Compose drops the zero. */
function unescaped(text: string): string {
  return text.replace(/\\(?:([abfnrtv$"\\])|0(\d{0,3}))/g, (_, character: string | undefined, digits: string) => {
    if (character !== undefined) return escapes[character] ?? character;
    return /^[0-3][0-7]{2}$/.test(digits) ? String.fromCodePoint(Number.parseInt(digits, 8)) : `\\${digits}`;
  });
}
