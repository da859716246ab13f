/**
 * Matches text that needs no escaping. This fast path covers IDs, hosts and states, which are most strings in a state response.
 */
const plain = /^[\x20\x21\x23-\x5b\x5d-\x7e]*$/;

/** Returns a string as a JSON literal. */
export function quote(text: string): string {
  return plain.test(text) ? `"${text}"` : JSON.stringify(text);
}

export function quoteAll(texts: Iterable<string>): string {
  let json = "";
  for (const text of texts) json += json === "" ? quote(text) : `,${quote(text)}`;
  return `[${json}]`;
}
