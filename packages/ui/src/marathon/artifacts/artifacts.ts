import { type ArtifactList, artifactRoute } from "@mesolite/api";
import { queryOptions } from "@tanstack/react-query";
import { withSession } from "../../shared/session.ts";
import { marathon } from "../client.ts";
import { uploadFile } from "../upload-file.ts";

/** No event reports changes to artifacts, so they are polled. */
const pollMs = 10_000;

export const artifactsBelow = (path?: string) =>
  queryOptions({
    queryKey: ["artifacts", path],
    queryFn: async ({ signal }) => {
      const page = (after?: string): Promise<ArtifactList> =>
        marathon.connection.get("/v2/artifacts", { signal, query: { path, after } });
      let list = await page();
      while (list.next !== undefined) {
        const more = await page(list.next);
        list = { ...more, artifacts: list.artifacts.concat(more.artifacts) };
      }
      return list;
    },
    refetchInterval: pollMs,
  });

export const downloadUrlOf = (path: string): string => withSession(`..${artifactRoute(path)}`);

export const uploadArtifact = (path: string, file: File): Promise<unknown> => uploadFile(artifactRoute(path), file);

export const deleteArtifact = (path: string): Promise<unknown> => marathon.write("DELETE", artifactRoute(path));
