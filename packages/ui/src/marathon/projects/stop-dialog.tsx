import type { ReactNode } from "react";
import { ChangeDialog } from "../change-dialog.tsx";
import { listMessages } from "./list-messages.ts";
import { projectMessages } from "./messages.ts";

export function StopDialog({ id, action, close }: { id: string; action: "stop" | "start"; close: () => void }): ReactNode {
  return (
    <ChangeDialog
      title={`${listMessages[action]} ${id}`}
      confirm={listMessages[action]}
      change={{ method: "POST", path: `projects${id}/${action}`, body: {} }}
      summary={() => action === "stop" && <p>{projectMessages.stopEffect}</p>}
      close={close}
    />
  );
}
