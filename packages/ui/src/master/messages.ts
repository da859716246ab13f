import { agentMessages } from "./messages/agent.ts";
import { commonMessages } from "./messages/common.ts";
import { frameworkMessages } from "./messages/framework.ts";
import { maintenanceMessages } from "./messages/maintenance.ts";
import { overviewMessages } from "./messages/overview.ts";
import { roleMessages } from "./messages/role.ts";
import { taskMessages } from "./messages/task.ts";

/** The text of the master's pages. Each page has its own catalogue in ./messages. */
export const messages = {
  ...commonMessages,
  ...overviewMessages,
  ...agentMessages,
  ...frameworkMessages,
  ...roleMessages,
  ...taskMessages,
  ...maintenanceMessages,
};
