/** What is done about tasks that end again and again, as far as their last end tells. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [/disk is full/, "free disk space on the agent"],
  [/^Memory limit exceeded/, "raise its mem: its tasks take all that they may have"],
  [/exited with status 127\b/, "correct its command: there is no such program on the agent, or in the image"],
  [/exited with status 126\b/, "correct its command: the program can't be executed"],
  [/fetch/i, "correct what it fetches"],
  [/\b(as|no) user\b/, "name a user that its agents have"],
  [/\b(image|pull)/i, "correct its image"],
  [/health check/i, "correct its health check, or what it finds"],
];

export function remedyFor(message: string): string {
  return remedies.find(([sign]) => sign.test(message))?.[1] ?? "mend what ends its tasks: their last output tells most";
}
