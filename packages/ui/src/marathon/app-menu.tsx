import { type ReactElement, Suspense, lazy, useState } from "react";
import { withStill } from "../shared/markup.ts";
import type { App } from "./app.ts";
import type { AppDialog } from "./app-dialogs.tsx";
import { messages } from "./messages.ts";

const AppMenuList = lazy(async () => ({ default: (await import("./app-menu-list.tsx")).AppMenuList }));

interface Props {
  readonly app: App;
  readonly choose: (dialog: AppDialog) => void;
}

/** The action menu of an app. The dropdown is loaded and rendered on demand, because a list has dozens of these menus. */
export const AppMenu = withStill<Props>(
  ({ app, choose }) => {
    const [isOpen, setOpen] = useState(false);
    const dots = dotsOf(app, () => setOpen(!isOpen));
    if (!isOpen) return dots;
    return (
      <Suspense fallback={dots}>
        <AppMenuList app={app} choose={choose} target={dots} setOpen={setOpen} />
      </Suspense>
    );
  },
  ({ app }) => dotsOf(app),
);

function dotsOf(app: App, open?: () => void): ReactElement {
  return (
    <button type="button" className="dots writes" aria-label={messages.actionsOf(app.id)} aria-haspopup="menu" onClick={open}>
      •••
    </button>
  );
}
