import { Menu } from "@mantine/core";
import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { Mantine } from "../shared/mantine.tsx";
import type { App } from "./app.ts";
import type { AppDialog } from "./app-dialogs.tsx";
import { appJobMessages } from "./jobs/app-messages.ts";
import { messages } from "./messages.ts";

interface Props {
  readonly app: App;
  readonly choose: (dialog: AppDialog) => void;
  /** The button that the menu is anchored to. */
  readonly target: ReactNode;
  readonly setOpen: (isOpen: boolean) => void;
}

export function AppMenuList({ app, choose, target, setOpen }: Props): ReactNode {
  const isSuspended = app.instances === 0 && !app.onEveryAgent;
  return (
    <Mantine>
      <Menu opened onChange={setOpen} position="bottom-end">
        <Menu.Target>{target}</Menu.Target>
        <Menu.Dropdown>
          {!isSuspended && !app.onEveryAgent && !app.sidecar && (
            <Menu.Item onClick={() => choose("scale")}>{messages.scale}</Menu.Item>
          )}
          {!app.onEveryAgent && !app.schedule && (
            <Menu.Item onClick={() => choose(isSuspended ? "resume" : "suspend")}>
              {isSuspended ? messages.resume : messages.suspend}
            </Menu.Item>
          )}
          {!isSuspended && <Menu.Item onClick={() => choose("restart")}>{messages.restart}</Menu.Item>}
          <Menu.Item
            renderRoot={(props) => (
              <Link {...props} to="/apps/$appId" params={{ appId: app.id }} search={{ tab: "configuration" }} />
            )}
          >
            {messages.edit}
          </Menu.Item>
          {!app.pod && <Menu.Item onClick={() => choose("runCommand")}>{appJobMessages.runCommand}</Menu.Item>}
          <Menu.Divider />
          <Menu.Item className="bad" onClick={() => choose("destroy")}>
            {messages.destroy}
          </Menu.Item>
        </Menu.Dropdown>
      </Menu>
    </Mantine>
  );
}
