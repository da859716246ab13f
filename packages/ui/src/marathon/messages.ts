import { messages as shared } from "../shared/messages.ts";
import { appListMessages } from "./messages/app-list.ts";
import { appMessages } from "./messages/app.ts";
import { deploymentMessages } from "./messages/deployment.ts";
import { diagnosisPanelMessages } from "./messages/diagnosis-panel.ts";
import { editorMessages } from "./messages/editor.ts";
import { eventMessages } from "./messages/event.ts";
import { instanceMessages } from "./messages/instance.ts";
import { planMessages } from "./messages/plan.ts";

/** The text of Marathon's pages. Each page has its own catalogue in ./messages. */
export const messages = {
  ...shared,
  ...appListMessages,
  ...planMessages,
  ...appMessages,
  ...diagnosisPanelMessages,
  ...instanceMessages,
  ...editorMessages,
  ...deploymentMessages,
  ...eventMessages,
};
