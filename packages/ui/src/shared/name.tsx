import { Fragment, type ReactNode } from "react";

/** A longer word is split, so that it cannot push the other columns of a table off a narrow screen. */
const longWord = /[^\s/._-]{20}(?=[^\s/._-])/gu;
/** The position after a separator. A dot before a digit is not a separator, so that IP addresses stay whole. */
const afterSeparator = /(?<=.(?:[/_]|\.(?!\d)))/u;

/** Shows an ID or a host name that wraps at slashes, dots, underscores and hyphens instead of in the middle of a word. */
export function Name({ text }: { text: string }): ReactNode {
  return (
    <span className="name">
      {wrappingParts(text).map((part, i) => (
        <Fragment key={i}>
          {i > 0 && <wbr />}
          {part}
        </Fragment>
      ))}
    </span>
  );
}

/** Splits a name at the positions where it may wrap. Browsers already wrap after hyphens and spaces. */
export function wrappingParts(text: string): string[] {
  return text.split(afterSeparator).flatMap((part) => {
    const ends = Array.from(part.matchAll(longWord), ({ index, 0: word }) => index + word.length);
    return [0, ...ends].map((start, i) => part.slice(start, ends[i]));
  });
}
