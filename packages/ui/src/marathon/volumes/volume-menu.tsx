import { Menu } from "@mantine/core";
import type { Volume } from "@mesolite/api";
import { type ReactNode, useState } from "react";
import { Mantine } from "../../shared/mantine.tsx";
import { messages } from "../messages.ts";
import { operationMessages as texts } from "./operation-messages.ts";
import { shortId, type VolumeCommand, type VolumeState } from "./volume.ts";

const commands: Readonly<Record<VolumeState, readonly VolumeCommand[]>> = {
  "in-use": ["resize", "move", "backup", "restore", "export", "import"],
  suspended: ["resize", "move", "backup", "restore", "export", "import"],
  retained: ["export"],
  missing: ["restore", "import"],
  deleting: [],
};

export function VolumeMenu({ volume, choose }: { volume: Volume; choose: (command: VolumeCommand) => void }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  const offered = commandsOf(volume);
  if (offered.length === 0) return null;
  const dots = (
    <button
      type="button"
      className="dots writes"
      aria-label={messages.actionsOf(shortId(volume))}
      aria-haspopup="menu"
      onClick={() => setOpen(!isOpen)}
    >
      •••
    </button>
  );
  if (!isOpen) return dots;
  return (
    <Mantine>
      <Menu opened onChange={setOpen} position="bottom-end">
        <Menu.Target>{dots}</Menu.Target>
        <Menu.Dropdown>
          {offered.map((command) => (
            <Menu.Item key={command} onClick={() => choose(command)}>
              {texts.actions[command]}
            </Menu.Item>
          ))}
        </Menu.Dropdown>
      </Menu>
    </Mantine>
  );
}

function commandsOf({ state, kind, isUnsaved, lastBackupAt }: Volume): readonly VolumeCommand[] {
  const all = lastBackupAt === undefined ? commands[state] : ([...commands[state], "verify", "download"] as const);
  if (!kind) return all;
  return isUnsaved ? [] : all.filter((command) => !["resize", "move", "import"].includes(command));
}
