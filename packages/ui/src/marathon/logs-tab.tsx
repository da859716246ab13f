import { type ReactNode, useState } from "react";
import { Chips } from "../shared/chips.tsx";
import { AppLogs } from "./app-logs.tsx";
import type { App } from "./app.ts";
import { LogSearch } from "./projects/log-search.tsx";
import { projectMessages as texts } from "./projects/messages.ts";

const modes = (["live", "past"] as const).map((value) => ({ value, text: texts[value] }));

export function LogsTab({ app }: { app: App }): ReactNode {
  const [mode, setMode] = useState<"live" | "past">("live");
  return (
    <>
      <Chips label={texts.period} chips={modes} value={mode} choose={setMode} />
      {mode === "live" ? <AppLogs app={app} isWhole /> : <LogSearch app={app.id} />}
    </>
  );
}
