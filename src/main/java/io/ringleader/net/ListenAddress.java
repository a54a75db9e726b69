package io.ringleader.net;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.util.Arrays;
import java.util.List;

/** Makes {@code 0.0.0.0} mean only IPv4, as in other servers, and {@code ::} all families that the machine has. */
public final class ListenAddress {
    /** The IPv6 form of 0.0.0.0, {@code ::ffff:0.0.0.0} (RFC 4291, section 2.5.5.2). */
    private static final byte[] ANY_IPV4 = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, 0, 0, 0, 0};

    private ListenAddress() {}

    /**
     * Returns the address to which a server socket must be bound. If the machine has IPv6, Java replaces 0.0.0.0 by
     * {@code ::}. Suppose an operator has a firewall only for IPv4: then anybody could reach the node by IPv6. Java's
     * HTTP server cannot be given a socket for IPv4, so this method changes the address instead.
     */
    public static InetSocketAddress exactly(InetSocketAddress address) throws IOException {
        return exactly(address, hasIpv6());
    }

    static InetSocketAddress exactly(InetSocketAddress address, boolean hasIpv6) throws IOException {
        if (address.isUnresolved() || !address.getAddress().isAnyLocalAddress()) {
            return address;
        } else if (!hasIpv6) {
            return new InetSocketAddress("0.0.0.0", address.getPort());
        }
        return address.getAddress() instanceof Inet4Address
                ? new InetSocketAddress(Inet6Address.getByAddress(null, ANY_IPV4, 0), address.getPort())
                : address;
    }

    /**
     * Returns whether others can reach this host, which is this machine, only by IPv6. If its name is not known yet, as
     * in a new pod of Kubernetes, the addresses of the network interfaces decide. Looking up the name may block.
     */
    public static boolean isOnlyIpv6(String host) {
        List<InetAddress> addresses;
        try {
            addresses = Arrays.asList(InetAddress.getAllByName(host));
        } catch (UnknownHostException _) {
            addresses = ofInterfaces();
        }
        return !addresses.isEmpty() && addresses.stream().allMatch(Inet6Address.class::isInstance);
    }

    private static List<InetAddress> ofInterfaces() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                    .toList();
        } catch (SocketException _) {
            return List.of(); // the machine has no network
        }
    }

    /** Returns whether this process can listen at an IPv6 address. */
    public static boolean hasIpv6() throws IOException {
        try {
            ServerSocketChannel.open(StandardProtocolFamily.INET6).close();
            return true;
        } catch (UnsupportedOperationException _) {
            return false;
        }
    }
}
