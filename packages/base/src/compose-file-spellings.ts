/** Returns the names that count as the same Compose file, with the standard one first. Any other file has only its own. */
export function composeFileSpellings(path: string): readonly [string, ...string[]] {
  const stem = /^(?:docker-)?(compose\b.*)\.ya?ml$/.exec(path)?.[1];
  return stem === undefined ? [path] : [`${stem}.yaml`, `${stem}.yml`, `docker-${stem}.yml`, `docker-${stem}.yaml`];
}
