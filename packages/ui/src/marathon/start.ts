import "../shared/tokens.css";
import "../shared/look.css";
import "./marathon.css";
import { keepFirstScreen } from "../shared/first-screen.ts";
import { prefetch } from "../shared/prefetch.ts";
import { startPage } from "../shared/start-page.ts";
import { appsPath } from "./app.ts";

/** When Marathon is slow, the rest of the page does not wait for it. */
const patienceMs = 1000;
const anewMs = 3000;

const root = startPage();
if (root) void start(root);

/** The list of applications comes first and at once, then everything else. */
async function start(place: HTMLElement): Promise<void> {
  const isList = /^(#\/?)?$/.test(location.hash);
  if (!isList) place.replaceChildren();
  if (place.childElementCount > 0) await keepFirstScreen();
  else {
    const shown = import("./show-apps.ts").then(({ showApps }) => showApps(place, isList));
    const settled = shown.catch(() => undefined); // The page says what is wrong, once it is there.
    if (isList) await Promise.race([settled, new Promise((resolve) => setTimeout(resolve, patienceMs))]);
  }
  void prefetch(appsPath);
  const main = await import("./main.tsx").catch((error: unknown) => {
    // Marathon has just ended, or another version has taken its place: what is shown would stay as it is for ever.
    setTimeout(() => location.reload(), anewMs);
    throw error;
  });
  await main.start(place);
}
