import { useNavigate, useRouterState } from "@tanstack/react-router";
import { type ReactNode, Suspense, lazy, useState } from "react";
import { FrameLayout, RailFoot, RailLinks, type RailProps } from "./frame-layout.tsx";
import { useKeys } from "./keys.ts";
import { type RailEntry, pageAt, railEntries } from "./rail.ts";
import { useScheme } from "./use-scheme.ts";
import { messages } from "./messages.ts";
import { PageLoading } from "./loading.tsx";

type FrameProps = Omit<RailProps, "page" | "scheme"> & { readonly children: ReactNode };

// Loaded lazily, because dialogs make up a third of the script size and no page starts with one open.
const KeyHelp = lazy(async () => ({ default: (await import("./key-help.tsx")).KeyHelp }));
const SidePanel = lazy(async () => ({ default: (await import("./side-panel.tsx")).SidePanel }));

/** The frame of every page, with its keyboard shortcuts and side panel. */
export function Frame({ children, ...props }: FrameProps): ReactNode {
  const [panel, setPanel] = useState<"more" | "keys" | null>(null);
  const page = useRouterState({ select: ({ location }) => location.pathname });
  const rail = { ...props, page, scheme: useScheme() };
  useRailKeys(props, () => setPanel("keys"));
  const close = (): void => setPanel(null);
  return (
    <>
      <FrameLayout {...rail} isMoreShown={panel === "more"} showMore={() => setPanel("more")}>
        {children}
      </FrameLayout>
      <PageLoading />
      <Suspense>
        {panel === "more" && (
          <SidePanel title="Mesolite" isOpen close={close}>
            <div className="more-links" onClick={close}>
              <RailLinks {...rail} />
            </div>
            <RailFoot {...rail} />
          </SidePanel>
        )}
        {panel === "keys" && <KeyHelp close={close} />}
      </Suspense>
    </>
  );
}

function useRailKeys({ side, otherUrl }: Pick<RailProps, "side" | "otherUrl">, help: () => void): void {
  const navigate = useNavigate();
  const go = (entry: RailEntry): void => {
    if (entry.side === side) return void navigate({ to: entry.path });
    const url = typeof otherUrl === "string" ? pageAt(otherUrl, entry.path) : undefined;
    if (url !== undefined) location.assign(url);
  };
  useKeys([
    { keys: "?", what: messages.keyHelp, run: help },
    ...railEntries.flatMap((entry) =>
      entry.keys === undefined ? [] : [{ keys: entry.keys, what: messages.goTo(entry.text), run: () => go(entry) }],
    ),
  ]);
}
