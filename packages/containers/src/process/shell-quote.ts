/** Quotes `value` as one literal shell word. Callers must reject NUL first, because it cannot be passed to a program. */
export function shellQuote(value: string): string {
  return `'${value.replaceAll("'", `'\\''`)}'`;
}

/** Like `shellQuote`, but leaves a plain path unquoted. */
export function shellWord(text: string): string {
  return /^[\w/.-]+$/.test(text) ? text : shellQuote(text);
}
