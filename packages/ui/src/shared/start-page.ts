import { language } from "./language.ts";
import { startScheme } from "./scheme.ts";

/**
 * Initializes the page before anything is rendered.
 * @returns the root element, or undefined if the browser is being redirected
 */
export function startPage(): HTMLElement | undefined {
  const root = document.getElementById("root");
  if (!root) throw new Error("the page has no #root element");
  // If a page was loaded from http://NAME:PASSWORD@HOST, browsers reject every relative request. Reload the page from
  // `location.href`, which omits the credentials. The browser prompts for them if they are needed.
  if (/^https?:\/\/[^/]*@/.test(document.URL)) {
    location.replace(location.href);
    return undefined;
  }
  if (document.documentElement.lang !== language) root.replaceChildren(); // Discard server-rendered content that is in another language.
  document.documentElement.lang = language;
  startScheme();
  document.addEventListener("click", ignoreSecondClick, { capture: true });
  return root;
}

/**
 * A fast response arrives between the two clicks of a double click. The second click would then repeat the action, or hit what has
 * taken the button's place, such as the dialog that shows a new password once.
 */
function ignoreSecondClick(event: MouseEvent): void {
  if (event.detail < 2 || !(event.target as Element).closest("a, .btn, [role=menuitem], .mantine-Modal-overlay")) return;
  event.preventDefault();
  event.stopPropagation();
}
