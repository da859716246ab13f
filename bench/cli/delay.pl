# Creates the devices far0 and far1, and passes each packet to the other one after a delay in seconds. Many kernels lack netem.
use Time::HiRes "time";
for $i (0, 1) {
  open $devices[$i], "+<", "/dev/net/tun" or die $!;
  ioctl $devices[$i], 0x400454ca, my $request = pack "Z16 s x22", "far$i", 0x1001 or die $!;    # TUNSETIFF, IFF_TUN | IFF_NO_PI
  vec($all, fileno $devices[$i], 1) = 1;
}
while (select($ready = $all, undef, undef, @queue ? $queue[0][0] - time : undef) >= 0) {
  for $i (grep { vec $ready, fileno $devices[$_], 1 } 0, 1) {
    push @queue, [time + $ARGV[0], $devices[1 - $i], $packet] if sysread $devices[$i], $packet, 65536;
  }
  while (@queue and $queue[0][0] <= time) {
    (undef, $device, $packet) = @{ shift @queue };
    syswrite $device, $packet;
  }
}
