import { ClusterClient } from "@mesolite/client";
import { queryOptions } from "@tanstack/react-query";
import { clientOptions } from "../../shared/http.ts";

/** Marathon forwards the requests to the member daemon of its machine. */
export const cluster = new ClusterClient(clientOptions(".."));

/** The cluster API has no events, so everything is polled. */
const statusPollMs = 5_000;
export const listPollMs = 15_000;

export const status = queryOptions({
  queryKey: ["cluster", "status"],
  queryFn: ({ signal }) => cluster.status({ signal }),
  refetchInterval: statusPollMs,
});

export const joinTokens = queryOptions({
  queryKey: ["cluster", "join-tokens"],
  queryFn: ({ signal }) => cluster.joinTokens({ signal }),
  refetchInterval: listPollMs,
});

export const users = queryOptions({
  queryKey: ["cluster", "users"],
  queryFn: ({ signal }) => cluster.users({ signal }),
  refetchInterval: listPollMs,
});

export const backups = queryOptions({
  queryKey: ["cluster", "backups"],
  queryFn: ({ signal }) => cluster.call("GET /backups", { signal }),
  refetchInterval: listPollMs,
});

export const keyRotation = queryOptions({
  queryKey: ["cluster", "key-rotation"],
  queryFn: ({ signal }) => cluster.call("GET /key-rotation", { signal }),
  refetchInterval: statusPollMs,
});

export const tokenList = queryOptions({
  queryKey: ["cluster", "tokens"],
  queryFn: ({ signal }) => cluster.call("GET /tokens", { signal }),
  refetchInterval: listPollMs,
});

export const channelList = queryOptions({
  queryKey: ["cluster", "channels"],
  queryFn: ({ signal }) => cluster.call("GET /channels", { signal }),
  refetchInterval: listPollMs,
});
