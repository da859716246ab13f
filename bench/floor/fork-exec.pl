# The floor of task launches: forks COUNT children that execute /bin/true, reaps them, and prints the rate per second.
# Written in Perl because Node.js has no plain fork, and its `spawn` is several times slower.
#
#   perl bench/floor/fork-exec.pl COUNT
use strict;
use warnings;
use Time::HiRes ();

my $count = shift or die "Usage: fork-exec.pl COUNT\n";
my $started = Time::HiRes::time();
for (1 .. $count) {
  my $pid = fork() // die "Cannot fork: $!\n";
  next if $pid;
  exec("/bin/true") or die "Cannot execute /bin/true: $!\n";
}
while (wait() > 0) {
  die "/bin/true failed with status $?\n" if $?;
}
print $count / (Time::HiRes::time() - $started), "\n";
