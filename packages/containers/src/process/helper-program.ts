/**
 * The program of the launch helper. It reads lines from stdin. A line is the path of a script to run in a new session, or `!`
 * followed by shell code for the helper itself. That code may replace the process, so the program never reads beyond the current
 * line.
 *
 * A shell cannot create a session, so it has to run `setsid` for every script. Perl can, which saves one process per launch. The
 * helper therefore uses Perl if the host has it, and the shell otherwise.
 */
import { shellQuote } from "./shell-quote.ts";

/**
 * Uses `setsid --fork` instead of `&`, because a shell starts background commands with SIGINT and SIGQUIT ignored, and tasks
 * would inherit that.
 */
const shellLoop = `while IFS= read -r file; do
  case $file in
    !*) eval "\${file#?}" ;;
    *) setsid -f /bin/sh "$file" < /dev/null > /dev/null 2>&1 ;;
  esac
done`;

/**
 * Node connects stdin through a socket, so the loop can find the end of a line with MSG_PEEK (2) before it consumes the line.
 * SIGCHLD is ignored so that the kernel reaps the scripts, which must not inherit that setting.
 */
const perlLoop = String.raw`my ($program, $line) = ($ARGV[0], "");
$SIG{CHLD} = "IGNORE";
while (defined recv(STDIN, my $next, 4096, 2)) {
  sysread(STDIN, $line, index($next, "\n") + 1 || length $next, length $line) or last;
  chomp $line or next;
  if ($line =~ s/^!//) {
    local $SIG{CHLD} = "DEFAULT";
    exec "/bin/sh", "-c", "$line\n$program", "sh", $program;
  } elsif ((fork // -1) == 0) {
    $SIG{CHLD} = "DEFAULT";
    POSIX::setsid();
    open(STDIN, "<", "/dev/null") && open(STDERR, ">", "/dev/null") && exec "/bin/sh", $line;
    POSIX::_exit(127);
  }
  $line = "";
}`;

/** Returns shell code that expects its own text as `$1`, and /dev/null as stdout. Exits with status 72 if `setsid` is missing. */
export function helperProgram(perl: string): string {
  const run = `${shellQuote(perl)} -mPOSIX -e`;
  return [
    "setsid -f true 2> /dev/null || exit 72",
    `${run} 1 < /dev/null 2> /dev/null && exec ${run} ${shellQuote(perlLoop)} "$1"`,
    shellLoop,
  ].join("\n");
}
