import type { PodDefinition, VersionList } from "@mesolite/api";
import { viewOf, type Caller } from "../permissions/permissions.ts";
import { podToJson } from "../runspec/definition-json.ts";
import { isPod, type PodAsApp, podAt, podsOf } from "../runspec/kinds.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { podOf } from "../runspec/pod/pod.ts";
import { readVersion } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { json, refusalResponse } from "./responses.ts";
import { arrayPieces } from "./json-pieces.ts";
import { podStatus } from "./pod-status.ts";
import type { Read } from "./request.ts";
import { versionHistory } from "./versions.ts";

export function podJson(app: PodAsApp): PodDefinition {
  return podToJson(podOf(app) ?? app.pod);
}

/** Returns the pods that the caller may view. */
function visiblePods(state: MarathonState, caller: Caller): readonly PodAsApp[] {
  const canView = viewOf(state, caller);
  return podsOf(state.root).filter(({ id }) => canView(id));
}

/** Clients also send HEAD to this route to detect whether pods are supported. */
export const listPods: Read = (state, _params, request) => {
  return { status: 200, body: arrayPieces(visiblePods(state, request), (pod) => JSON.stringify(podJson(pod))) };
};

export const getPod: Read = ({ root }, [path = ""]) => {
  const id = absoluteId(path);
  const pod = podAt(root, id);
  return pod ? json(podJson(pod)) : refusalResponse({ kind: "podNotFound", id });
};

export const listPodStatuses: Read = (state, _params, request, nowMs) => {
  const write = (pod: PodAsApp): string => JSON.stringify(podStatus(state, pod, nowMs, request.query["embed"]));
  return { status: 200, body: arrayPieces(visiblePods(state, request), write) };
};

export const getPodStatus: Read = (state, [path = ""], { query }, nowMs) => {
  const id = absoluteId(path);
  const pod = podAt(state.root, id);
  return pod ? json(podStatus(state, pod, nowMs, query["embed"])) : refusalResponse({ kind: "podNotFound", id });
};

/**
 * Returns a plain list of versions, as Marathon does. With `?embed=history`, the response has the same format as the version
 * history of an app.
 */
export const listPodVersions: Read = (state, [path = ""], { query }) => {
  const id = absoluteId(path);
  if (!podAt(state.root, id)) return refusalResponse({ kind: "podNotFound", id });
  const versions = [...(state.versions.get(id)?.keys() ?? [])].sort().reverse();
  return json(
    query["embed"]?.includes("history") ? ({ versions, history: versionHistory(state, id) } satisfies VersionList) : versions,
  );
};

export const getPodVersion: Read = ({ versions }, [path = "", text = ""]) => {
  const id = absoluteId(path);
  const version = readVersion(text);
  if (!version.ok) return refusalResponse({ kind: "unprocessable", message: version.error });
  const pod = versions.get(id)?.get(version.value);
  return pod && isPod(pod) ? json(podJson(pod)) : refusalResponse({ kind: "podNotFound", id, version: version.value });
};
