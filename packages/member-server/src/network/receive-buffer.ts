/**
 * wireguard-go before 2023, as in Debian 12, keeps the default receive buffer of 208 KiB. One fast transfer overflows it, and then all
 * containers of the machine lose packets. The program has no option for the size, and `rmem_default` would affect every socket.
 */
import type { NetworkHost } from "./network-host.ts";

const bufferBytes = 4 * 2 ** 20;

/** Calls pidfd_open, pidfd_getfd and setsockopt(SO_RCVBUFFORCE), which Node.js cannot. Every Debian system has Perl. */
const program = `my ($pid, $fd, $bytes) = map { $_ + 0 } @ARGV;
open my $socket, "+<&=", syscall 438, syscall(434, $pid, 0), $fd, 0 or die $!;
setsockopt $socket, 1, 33, $bytes or die $!`;

/** Enlarges the buffer of wireguard-go's socket. Without Perl or Linux 5.6 it stays as it is, and the link is only slower. */
export async function enlargeReceiveBuffer(host: NetworkHost, port: string): Promise<void> {
  const listing = await host.run("ss", "-4Hulpnm", "sport", "=", `:${port}`).catch(() => "");
  const [, pid, fd, bytes] = /"wireguard[^"]*",pid=(\d+),fd=(\d+)[^]*?,rb(\d+)/.exec(listing) ?? [];
  if (pid && fd && Number(bytes) < bufferBytes) await host.run("perl", "-e", program, pid, fd, `${bufferBytes}`).catch(() => "");
}
