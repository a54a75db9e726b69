package io.ringleader.lab.faults.power;

import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.Commands;
import io.ringleader.lab.mutants.MutantClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A virtual machine that runs one node, and records the writes and flushes of its disk. It can connect to nothing, and
 * only one port on the host's loopback leads to it.
 */
final class Guest implements AutoCloseable {
    static final Path DIRECTORY = Path.of("target", "power");
    private static final Path JAR = Path.of("target", "ringleader.jar");
    /** Without discards and without commands that write zeros, the record has only plain writes and flushes. */
    private static final String QEMU = """
            qemu-system-x86_64 -accel tcg -cpu Westmere,+rdrand -m 1536 -nodefaults -no-reboot -display none -serial stdio
            -kernel %1$s/vmlinuz -initrd %1$s/initramfs
            -blockdev driver=file,node-name=image,filename=%2$s,cache.no-flush=on
            -blockdev driver=file,node-name=record,filename=%3$s,cache.no-flush=on
            -blockdev driver=blklogwrites,node-name=disk,file=image,log=record
            -device virtio-blk-pci,drive=disk,write-cache=on,discard=off,write-zeroes=off
            -netdev user,id=net,restrict=on,hostfwd=tcp:127.0.0.1:%4$d-:%4$d -device virtio-net-pci,netdev=net,romfile=
            """;

    private final Path record;
    private final Path log;
    private final Process qemu;

    /** Builds the kernel and the initramfs. */
    static void build(String config, Optional<String> mutant) throws IOException {
        Path node = DIRECTORY.resolve("root/node");
        Commands.run("rm", "-rf", node.toString());
        Files.createDirectories(node);
        Files.copy(JAR, node.resolve("ringleader.jar"));
        Files.writeString(node.resolve("cluster.toml"), config);
        if (mutant.isPresent()) {
            MutantClasses.compile(mutant.get(), JAR.toString(), node.resolve("mutant"));
        }
        Commands.run("src/lab/bin/power-guest.sh", DIRECTORY.toString());
    }

    /** Boots the guest. */
    Guest(DiskImage disk, Path record, int port) throws IOException {
        this.record = Files.createFile(record);
        log = record.resolveSibling("guest.log");
        List<String> command = new ArrayList<>(
                List.of(QEMU.formatted(DIRECTORY, disk.path(), record, port).split("\\s+")));
        command.addAll(
                List.of("-append", "console=ttyS0 quiet panic=-1 no_timer_check mitigations=off cryptomgr.notests"));
        qemu = Children.start(command, Map.of(), log);
    }

    /** Returns the size of the record. No flush at this position or later is complete yet. */
    long position() throws IOException {
        return Files.size(record);
    }

    void requireAlive() {
        if (!qemu.isAlive()) {
            throw new AssertionError("The guest has ended. " + log + " says why.");
        }
    }

    /** Cuts the power. At SIGTERM, QEMU completes its record, and gives the guest no warning. */
    @Override
    public void close() {
        Children.stop(qemu, Children.PATIENCE);
    }
}
