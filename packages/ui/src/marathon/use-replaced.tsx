import { type QueryKey, useQuery, useQueryClient, type UseQueryOptions } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { catalogue } from "../shared/language.ts";

const texts = catalogue({
  en: {
    replaces: (name: string) => `${name} already has a value, which this replaces.`,
    setMeanwhile: (name: string) =>
      `${name} has just been set by someone else. Your value was not saved. Confirm again to replace theirs.`,
  },
  zh: {
    replaces: (name) => `${name} 已有值，此操作将替换它。`,
    setMeanwhile: (name) => `其他人刚刚设置了 ${name}，你的值尚未保存。如需替换，请再次确认。`,
  },
});

interface Replaced<Entry> {
  /** Undefined if the name is free. */
  readonly entry: Entry | undefined;
  readonly notice: ReactNode;
  /** Reads the list again, and rejects if the name is taken although the dialog has shown it as free. */
  readonly check: () => Promise<void>;
}

/** Finds the secret or variable whose value a dialog is about to replace. */
export function useReplaced<List, Key extends QueryKey, Entry extends { readonly name: string }>(
  query: UseQueryOptions<List, Error, List, Key>,
  entriesOf: (list: List) => readonly Entry[],
  name: string | undefined,
): Replaced<Entry> {
  const queries = useQueryClient();
  const { data } = useQuery(query);
  const find = (list: List): Entry | undefined => entriesOf(list).find((one) => one.name === name);
  const entry = data === undefined ? undefined : find(data);
  return {
    entry,
    notice: entry && (
      <p className="wait" role="status">
        {texts.replaces(entry.name)}
      </p>
    ),
    check: async () => {
      const taken = !entry && find(await queries.fetchQuery({ ...query, staleTime: 0 }));
      if (taken) throw new Error(texts.setMeanwhile(taken.name));
    },
  };
}
