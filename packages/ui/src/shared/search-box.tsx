import { type ReactNode, type Ref, useRef } from "react";
import { useKeys } from "./keys.ts";
import { withStill } from "./markup.ts";
import { messages } from "./messages.ts";

interface Props {
  readonly value: string;
  readonly change: (value: string) => void;
  /** Describes what can be searched, as in "Search id, label, image, host". */
  readonly label: string;
  readonly className?: string;
}

/** A search field. `/` focuses it, and Escape clears it and removes the focus. */
export const SearchBox = withStill<Props>((props) => {
  const input = useRef<HTMLInputElement>(null);
  useKeys([{ keys: "/", what: messages.keySearch, run: () => input.current?.focus() }]);
  return <SearchField {...props} input={input} />;
}, SearchField);

function SearchField({ value, change, label, className = "", input }: Props & { input?: Ref<HTMLInputElement> }): ReactNode {
  return (
    <label className={`search ${className}`}>
      <input
        ref={input}
        type="search"
        aria-label={label}
        placeholder={label}
        value={value}
        onChange={(event) => change(event.currentTarget.value)}
        onKeyDown={(event) => {
          if (event.key !== "Escape") return;
          change("");
          event.currentTarget.blur();
        }}
      />
      <kbd aria-hidden>/</kbd>
    </label>
  );
}
