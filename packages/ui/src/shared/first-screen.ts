// The first screen is static HTML rendered from the page's own components (markup.ts). It is visible before React and the
// libraries that depend on it have loaded. React then replaces it with the same content.

/**
 * The clicks and key presses on the first screen, with their targets. The static HTML cannot handle them, so they are replayed
 * later.
 */
const pressed: { readonly on: HTMLElement; readonly event: MouseEvent | KeyboardEvent }[] = [];
let address: string | undefined;

const paintTimeoutMs = 200;

export function isFirstScreenShown(): boolean {
  return address !== undefined;
}

/** Keeps the current content until React takes over. Resolves once that content has been painted. */
export async function keepFirstScreen(): Promise<void> {
  address = location.href;
  document.addEventListener("click", remember);
  document.addEventListener("keydown", remember);
  await new Promise<void>((resolve) => {
    const watch = new PerformanceObserver((list) => {
      if (list.getEntriesByName("first-contentful-paint").length === 0) return;
      watch.disconnect();
      resolve();
    });
    watch.observe({ type: "paint", buffered: true });
    setTimeout(resolve, paintTimeoutMs); // Background tabs are never painted.
  });
}

function remember(event: MouseEvent | KeyboardEvent): void {
  const target = event.target as Element;
  // Links and text inputs need no replay: links work without a script, and typed text stays in its input until React takes over.
  const on = event.type === "click" ? target.closest("button") : target.matches("input") ? null : document.body;
  if (on) pressed.push({ on, event });
}

/**
 * Replaces the first screen with React's rendering and replays the user's input, so that no typing or click is lost.
 * @param draw must render synchronously
 */
export function takeOver(root: HTMLElement, draw: () => void): void {
  document.removeEventListener("click", remember);
  document.removeEventListener("keydown", remember);
  const typed = root.querySelector("input")?.value ?? "";
  const focused = document.activeElement;
  draw();
  // The user has followed a link, so the recorded input no longer applies.
  if (location.href !== address) return;
  const box = root.querySelector("input");
  if (box && typed !== "") typeInto(box, typed);
  if (focused instanceof HTMLElement && focused !== document.body) counterpart(focused)?.focus({ preventScroll: true });
  for (const { on, event } of pressed) {
    const again = event instanceof KeyboardEvent ? new KeyboardEvent(event.type, event) : new MouseEvent(event.type, event);
    (on === document.body ? on : counterpart(on))?.dispatchEvent(again);
  }
}

/** React only notices a new value if it is set through the native setter. */
function typeInto(box: HTMLInputElement, text: string): void {
  Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, "value")?.set?.call(box, text);
  box.dispatchEvent(new Event("input", { bubbles: true }));
}

/**
 * Finds the matching element in React's output by its label. Its position may differ, because React may render more elements
 * before it.
 */
function counterpart(element: HTMLElement): HTMLElement | undefined {
  const name = nameOf(element);
  return [...document.querySelectorAll<HTMLElement>(element.localName)].find((other) => nameOf(other) === name);
}

function nameOf(element: HTMLElement): string | null {
  return element.getAttribute("aria-label") ?? element.textContent;
}
