import { Button } from "../../shared/button.tsx";
import { mib } from "../../shared/format.ts";
import { PlainLink } from "../../shared/plain-link.tsx";
import type { CellColumn } from "../../shared/table-look.tsx";
import { words } from "../words.ts";
import { messages } from "./messages.ts";
import { type Volume, agentName, shortId } from "./volume.ts";
import { VolumeStatus } from "./volume-status.tsx";

/** @param appIds the apps and pods that exist; the last owner of a retained volume usually does not */
export function volumeColumns(appIds: ReadonlySet<string>, onDelete: (volume: Volume) => void): CellColumn<Volume>[] {
  return [
    {
      key: "owner",
      title: messages.owner,
      width: "18%",
      value: ({ appId }) => appId,
      cell: ({ appId }) =>
        appIds.has(appId) ? (
          <PlainLink to="/apps/$appId" params={{ appId }}>
            <b>{appId}</b>
          </PlainLink>
        ) : (
          appId
        ),
    },
    {
      key: "id",
      title: messages.volume,
      width: "96px",
      isOptional: true,
      value: ({ id }) => id,
      cell: (volume) => (
        <span className="mono" title={volume.id}>
          {shortId(volume)}
        </span>
      ),
    },
    { key: "path", title: messages.path, width: "10%", isOptional: true, value: ({ containerPath }) => containerPath },
    {
      key: "agent",
      title: messages.agent,
      width: "15%",
      isOptional: true,
      value: agentName,
      cell: (volume) => <span className="mono">{agentName(volume)}</span>,
    },
    {
      key: "size",
      title: messages.size,
      width: "100px",
      isOptional: true,
      numeric: true,
      value: ({ sizeMiB = 0 }) => sizeMiB,
      cell: ({ sizeMiB }) => (sizeMiB === undefined ? messages.unknownSize : mib(sizeMiB)),
    },
    {
      key: "state",
      title: words.state,
      value: ({ state }) => messages.states[state],
      cell: (volume) => <VolumeStatus volume={volume} />,
    },
    {
      key: "actions",
      title: words.actions,
      width: "88px",
      actions: true,
      value: () => "",
      cell: (volume) =>
        volume.state !== "in-use" &&
        volume.state !== "deleting" && (
          <Button isSmall look="quiet" aria-label={messages.deleteLabel(shortId(volume))} onClick={() => onDelete(volume)}>
            {messages.delete}
          </Button>
        ),
    },
  ];
}
