import type { StoredImage } from "@mesolite/api";
import { ImageClient } from "@mesolite/client";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { Banner, MaybeStale } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { bytes } from "../../shared/format.ts";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { Problem } from "../../shared/problem.tsx";
import { SearchBox } from "../../shared/search-box.tsx";
import { Name } from "../../shared/name.tsx";
import { StateLabel } from "../../shared/state-label.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { marathon } from "../client.ts";
import { useAction } from "../use-action.ts";
import { messages } from "./messages.ts";

/** No event reports changes to images, so they are polled. */
const pollMs = 10_000;
const client = new ImageClient(marathon.connection);

/** Lists the stored images, with their users. */
export function ImagesPage(): ReactNode {
  const { data, error, dataUpdatedAt } = useQuery({
    queryKey: ["images"],
    queryFn: ({ signal }) => client.list({ signal }),
    refetchInterval: pollMs,
  });
  const [search, setSearch] = useState("");
  const [removed, remove] = useState<StoredImage>();
  const matches = ({ reference, tags, usedBy }: StoredImage): boolean =>
    [reference, ...tags, ...usedBy].some((text) => text.toLowerCase().includes(search.trim().toLowerCase()));
  return (
    <>
      <div className="bar">
        <h1>{messages.title}</h1>
        <SearchBox className="push" value={search} change={setSearch} label={messages.searchImages} />
      </div>
      <Problem error={error} what={data ? messages.staleData : messages.cannotList} />
      {data && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          {data.images.some(({ isComplete, state }) => !isComplete && state === "inUse") && (
            <Banner isBad>{messages.lostImages}</Banner>
          )}
          <p className="muted">{messages.collection}</p>
          <DataTable
            label={messages.title}
            rows={data.images.filter(matches)}
            columns={columns(remove)}
            rowKey={({ name, id }) => name + id}
            empty={data.images.length === 0 ? messages.noImageYet : messages.noMatch}
            isMain
          />
        </MaybeStale>
      )}
      {removed && <DeleteDialog image={removed} close={() => remove(undefined)} />}
    </>
  );
}

function nameOf({ name, tags, id }: StoredImage): string {
  return tags.length === 0 ? `${name}@${id.slice(0, 12)}` : `${name}:${tags.slice(0, 3).join(", ")}`;
}

function columns(remove: (image: StoredImage) => void): CellColumn<StoredImage>[] {
  const stateOf = ({ isComplete, state }: StoredImage): string =>
    isComplete ? messages.imageStates[state] : messages.incomplete;
  return [
    {
      key: "name",
      title: messages.image,
      value: nameOf,
      cell: (image) => (
        <b title={image.reference}>
          <Name text={nameOf(image)} />
        </b>
      ),
    },
    {
      key: "state",
      title: messages.imageState,
      value: stateOf,
      cell: (image) => (
        <StateLabel tone={!image.isComplete ? "bad" : image.state === "inUse" ? "ok" : "idle"}>{stateOf(image)}</StateLabel>
      ),
    },
    { key: "users", title: messages.usedBy, isOptional: true, value: ({ usedBy }) => usedBy.join(", ") },
    { key: "platform", title: messages.platform, isOptional: true, value: ({ platforms }) => platforms.join(", ") },
    {
      key: "size",
      title: messages.size,
      numeric: true,
      isOptional: true,
      value: ({ sizeBytes }) => sizeBytes,
      cell: ({ sizeBytes }) => bytes(sizeBytes),
    },
    {
      key: "pushed",
      title: messages.pushed,
      isOptional: true,
      value: ({ pushedAt }) => Date.parse(pushedAt),
      cell: ({ pushedAt }) => <Ago atMs={Date.parse(pushedAt)} />,
    },
    {
      key: "actions",
      title: messages.actions,
      actions: true,
      value: () => "",
      cell: (image) =>
        image.state !== "inUse" && (
          <Button
            className="writes"
            isSmall
            look="quiet"
            aria-label={messages.removeOf(nameOf(image))}
            onClick={() => remove(image)}
          >
            {messages.remove}
          </Button>
        ),
    },
  ];
}

function DeleteDialog({ image, close }: { image: StoredImage; close: () => void }): ReactNode {
  const force = image.state === "rollback";
  const remove = useAction(() => client.remove(`${image.name}@sha256:${image.id}`, { force }), close);
  return (
    <PlanDialog
      title={messages.removeTitle(nameOf(image))}
      confirm={messages.remove}
      isDanger
      isPending={remove.isPending}
      error={remove.error}
      run={() => remove.run(false)}
      close={close}
    >
      <p>{messages.removePlan}</p>
      {force && <Banner>{messages.breaksRollback(image.usedBy.join(", "))}</Banner>}
    </PlanDialog>
  );
}
