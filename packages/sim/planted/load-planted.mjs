// Module loader hooks that inject a planted bug into one built module. The files on disk are not modified.
import { withBug } from "./with-bug.mjs";

let planted;

export function initialize(data) {
  planted = data;
}

export async function load(url, context, nextLoad) {
  const loaded = await nextLoad(url, context);
  return url === planted.url ? { ...loaded, source: withBug(String(loaded.source), url, planted) } : loaded;
}
