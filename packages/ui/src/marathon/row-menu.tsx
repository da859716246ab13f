import { Suspense, lazy, useState } from "react";
import { withStill } from "../shared/markup.ts";
import type { App } from "./app.ts";
import type { AppDialog } from "./app-dialogs.tsx";
import { AppMenu } from "./app-menu.tsx";

const AppDialogs = lazy(async () => ({ default: (await import("./app-dialogs.tsx")).AppDialogs }));

/** The action menu in a row of the app list. */
export const RowMenu = withStill<{ readonly app: App }>(
  ({ app }) => {
    const [dialog, setDialog] = useState<AppDialog | null>(null);
    return (
      <>
        <AppMenu app={app} choose={setDialog} />
        <Suspense>{dialog && <AppDialogs app={app} dialog={dialog} close={() => setDialog(null)} />}</Suspense>
      </>
    );
  },
  ({ app }) => <AppMenu app={app} choose={() => undefined} />,
);
