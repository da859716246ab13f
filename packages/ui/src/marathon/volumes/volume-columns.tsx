import type { Volume } from "@mesolite/api";
import { Button } from "../../shared/button.tsx";
import { mib } from "../../shared/format.ts";
import { PlainLink } from "../../shared/plain-link.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { messages } from "../messages.ts";
import { volumeMessages } from "./messages.ts";
import { VolumeStatus } from "./volume-status.tsx";
import { agentName, shortId } from "./volume.ts";

/**
 * @param appIds the IDs of the existing apps and pods. A volume's owner may not be among them, because the last owner of a
 * retained volume has usually been deleted
 */
export function volumeColumns(appIds: ReadonlySet<string>, onDelete: (volume: Volume) => void): CellColumn<Volume>[] {
  return [
    {
      key: "owner",
      title: volumeMessages.owner,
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
      title: volumeMessages.volume,
      width: "96px",
      isOptional: true,
      value: ({ id }) => id,
      cell: (volume) => (
        <span className="mono" title={volume.id}>
          {shortId(volume)}
        </span>
      ),
    },
    { key: "path", title: volumeMessages.path, width: "10%", isOptional: true, value: ({ containerPath }) => containerPath },
    {
      key: "agent",
      title: volumeMessages.agent,
      width: "15%",
      isOptional: true,
      value: agentName,
      cell: (volume) => <span className="mono">{agentName(volume)}</span>,
    },
    {
      key: "size",
      title: volumeMessages.size,
      width: "100px",
      isOptional: true,
      numeric: true,
      value: ({ sizeMiB = 0 }) => sizeMiB,
      cell: ({ sizeMiB }) => (sizeMiB === undefined ? volumeMessages.unknownSize : mib(sizeMiB)),
    },
    {
      key: "state",
      title: messages.state,
      value: ({ state }) => volumeMessages.states[state],
      cell: (volume) => <VolumeStatus volume={volume} />,
    },
    {
      key: "actions",
      title: messages.actions,
      width: "88px",
      actions: true,
      value: () => "",
      cell: (volume) =>
        volume.state !== "in-use" &&
        volume.state !== "deleting" && (
          <Button
            className="writes"
            isSmall
            look="quiet"
            aria-label={volumeMessages.deleteLabel(shortId(volume))}
            onClick={() => onDelete(volume)}
          >
            {volumeMessages.delete}
          </Button>
        ),
    },
  ];
}
