/** Splits an option value of the form NAME=VALUE,NAME into fields. A field that contains a comma can be quoted. */
export function fieldsOf(line: string): readonly (readonly [name: string, value: string | undefined])[] {
  return [...line.matchAll(/(?:"((?:[^"]|"")*)"|([^,]+))(?:,|$)/g)].map(([, quoted, plain = ""]) => {
    const field = (quoted?.replaceAll('""', '"') ?? plain).trim();
    const equals = field.indexOf("=");
    return equals < 0 ? [field, undefined] : [field.slice(0, equals).toLowerCase(), field.slice(equals + 1)];
  });
}
