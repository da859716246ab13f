# Without arguments, a server that responds on TCP and UDP port 7000 after the number of seconds in the request.
# With PROTOCOL HOST SECONDS, a client that prints the response. Over TCP, it first closes its half of the connection.
my ($protocol, $host, $seconds) = @ARGV;
$protocol //= fork ? "tcp" : "udp";
my $is_tcp = $protocol eq "tcp";
my $address = pack "Sna4x8", 2, 7000, $host ? scalar gethostbyname $host : "";
socket S, 2, $is_tcp ? 1 : 2, 0;

if ($host) {
  alarm $seconds + 20;
  connect S, $address or die $!;
  syswrite S, $seconds;
  shutdown S, 1 if $is_tcp;
  sysread S, my $response, 100;
  print $response;
  exit;
}

bind S, $address or die $!;
listen S, 9;
while (my $peer = $is_tcp ? accept(C, S) : recv(S, $seconds, 100, 0)) {
  next if fork;
  sleep($is_tcp ? <C> : $seconds);
  $is_tcp ? syswrite C, "done" : send S, "done", 0, $peer;
  exit;
}
