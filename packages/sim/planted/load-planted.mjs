// Module loader hooks that inject a planted bug into one built module. The files on disk are not modified.
let planted;

export function initialize(data) {
  planted = data;
}

export async function load(url, context, nextLoad) {
  const loaded = await nextLoad(url, context);
  if (url !== planted.url) return loaded;
  const text = String(loaded.source);
  const times = text.split(planted.find).length - 1;
  if (times !== 1)
    throw new Error(
      `${url} must contain this text exactly once, but has it ${times} times: ${planted.find} (run npm run build, or update planted-bugs.json)`,
    );
  return { ...loaded, source: text.replace(planted.find, () => planted.replace) };
}
