/**
 * Cuts the power of a real node, on Linux and ext4 in QEMU. Stopping QEMU loses the page cache of the guest, but not
 * the volatile cache of a disk. So QEMU records each write and flush, and the test builds from this record what a disk
 * could hold after a power cut at any flush. {@link io.ringleader.lab.faults.power.PowerCuts} is the program.
 */
package io.ringleader.lab.faults.power;
