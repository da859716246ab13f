/** Returns the text of the built module `file` with a planted bug applied. */
export function withBug(text, file, { find, replace }) {
  const times = text.split(find).length - 1;
  if (times !== 1)
    throw new Error(
      `${file} must contain this text exactly once, but has it ${times} times: ${find} (run npm run build, or update planted-bugs.json)`,
    );
  return text.replace(find, () => replace);
}
