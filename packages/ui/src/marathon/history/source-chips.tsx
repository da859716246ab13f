import type { ReactNode } from "react";
import { Chips } from "../../shared/chips.tsx";
import { historyMessages } from "./messages.ts";

/** The stored history, or the events of the current leader. */
export type EventsSource = "stored" | "live";

export function SourceChips({ value, choose }: { value: EventsSource; choose: (value: EventsSource) => void }): ReactNode {
  const chips = (["stored", "live"] as const).map((source) => ({ value: source, text: historyMessages[source] }));
  return <Chips label={historyMessages.source} value={value} choose={choose} chips={chips} />;
}
