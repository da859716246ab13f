import type { Volume } from "@mesolite/api";
import { Ago } from "../../shared/ago.tsx";
import { Button } from "../../shared/button.tsx";
import { bytes, mib } from "../../shared/format.ts";
import { Name } from "../../shared/name.tsx";
import { PlainLink } from "../../shared/plain-link.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { messages } from "../messages.ts";
import { volumeMessages } from "./messages.ts";
import { VolumeMenu } from "./volume-menu.tsx";
import { VolumeStatus } from "./volume-status.tsx";
import { agentName, shortId, type VolumeCommand } from "./volume.ts";

export interface Selection {
  readonly volume: Volume;
  readonly command: VolumeCommand | "delete";
}

function ownersOf({ appId, usedBy }: Volume): readonly string[] {
  return usedBy?.length ? usedBy : [appId];
}

function limitText({ sizeMiB, isUnlimited }: Volume): string {
  if (isUnlimited) return volumeMessages.noLimit;
  return sizeMiB === undefined ? volumeMessages.unknownSize : mib(sizeMiB);
}

/**
 * @param appIds the IDs of the existing apps and pods. A volume's owner may not be among them, because the last owner of a
 * retained volume has usually been deleted
 */
export function volumeColumns(appIds: ReadonlySet<string>, select: (selection: Selection) => void): CellColumn<Volume>[] {
  return [
    {
      key: "owner",
      title: volumeMessages.owner,
      width: "14%",
      value: (volume) => `${ownersOf(volume).join(" ")} ${volume.state}`,
      cell: (volume) =>
        ownersOf(volume).map((appId) => (
          <div key={appId}>
            {appIds.has(appId) ? (
              <PlainLink to="/apps/$appId" params={{ appId }}>
                <b>
                  <Name text={appId} />
                </b>
              </PlainLink>
            ) : (
              <Name text={appId} />
            )}
          </div>
        )),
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
    {
      key: "path",
      title: volumeMessages.path,
      width: "14%",
      isOptional: true,
      value: ({ name, containerPath }) => name ?? containerPath,
      cell: ({ name, containerPath }) => <Name text={name ?? containerPath} />,
    },
    {
      key: "agent",
      title: volumeMessages.agent,
      width: "10%",
      isOptional: true,
      value: agentName,
      cell: (volume) => <span className="mono">{agentName(volume)}</span>,
    },
    {
      key: "size",
      title: volumeMessages.size,
      width: "84px",
      isOptional: true,
      numeric: true,
      value: ({ sizeMiB = 0 }) => sizeMiB,
      cell: limitText,
    },
    {
      key: "used",
      title: volumeMessages.used,
      width: "84px",
      isOptional: true,
      numeric: true,
      value: ({ usedMiB = 0 }) => usedMiB,
      cell: ({ usedMiB }) => (usedMiB === undefined ? "–" : bytes(Math.round(usedMiB * 1024) * 1024)),
    },
    {
      key: "backup",
      title: volumeMessages.lastBackup,
      width: "110px",
      isOptional: true,
      value: ({ lastBackupAt = "" }) => lastBackupAt,
      cell: ({ lastBackupAt, lastVerifiedAt, isBackupUnknown }) => (
        <>
          {lastBackupAt === undefined ? (
            volumeMessages[isBackupUnknown ? "unknownBackup" : "noBackup"]
          ) : (
            <Ago atMs={Date.parse(lastBackupAt)} />
          )}
          {lastVerifiedAt !== undefined && (
            <div className="note">
              {volumeMessages.verified} <Ago atMs={Date.parse(lastVerifiedAt)} />
            </div>
          )}
        </>
      ),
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
      width: "132px",
      actions: true,
      value: () => "",
      cell: (volume) => (
        <>
          {(volume.kind ? volume.state === "missing" : volume.state !== "in-use" && volume.state !== "deleting") && (
            <Button
              className="writes"
              isSmall
              look="quiet"
              aria-label={volumeMessages.deleteLabel(shortId(volume))}
              onClick={() => select({ volume, command: "delete" })}
            >
              {volumeMessages.delete}
            </Button>
          )}
          <VolumeMenu volume={volume} choose={(command) => select({ volume, command })} />
        </>
      ),
    },
  ];
}
