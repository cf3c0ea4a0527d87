package io.davit.common;

import io.davit.common.ProbeDetails.EtcdStorage;
import java.util.Locale;
import java.util.Optional;

/** The rules for etcd's database size that the planner and the agent both apply. */
public final class EtcdSpace {

    /** The alarm that etcd raises at its quota. It rejects writes until the alarm is cleared. */
    public static final String NOSPACE = "NOSPACE";

    /** The alarm that etcd raises when the data of its members differs. */
    public static final String CORRUPT = "CORRUPT";

    /** The size of one file of etcd's write-ahead log, which shares the disk. */
    private static final long WAL_FILE = 64L << 20;

    private EtcdSpace() {}

    /**
     * Returns whether 2% of the quota is free. etcd raises the alarm before the write that would
     * exceed the quota, so a full database can be slightly smaller than its quota.
     */
    public static boolean fits(long sizeBytes, long quotaBytes) {
        return sizeBytes <= quotaBytes - quotaBytes / 50;
    }

    /** Returns the problem if the disk cannot hold the copy that a defragmentation writes. */
    public static Optional<String> diskShortage(EtcdStorage storage) {
        long inUse = storage.numbers().dbSizeInUseBytes();
        long needed = inUse + inUse / 10 + WAL_FILE;
        return storage.diskFreeBytes() >= needed
                ? Optional.empty()
                : Optional.of(
                        "defragmentation needs %s of free space in /var/lib/etcd for a copy of the database, but only %s is free"
                                .formatted(text(needed), text(storage.diskFreeBytes())));
    }

    /**
     * Returns whether the member was defragmented since its counter had the value {@code before}. A
     * restart of etcd resets the counter to 0.
     */
    public static boolean wasDefragmented(EtcdStorage storage, long before) {
        return storage.defragmentations() != before && storage.defragmentations() > 0;
    }

    /** Formats a size, such as "12.5 MiB" or "2.0 GiB". */
    public static String text(long bytes) {
        double mebibytes = bytes / (double) (1 << 20);
        return mebibytes < 1024
                ? String.format(Locale.ROOT, "%.1f MiB", mebibytes)
                : String.format(Locale.ROOT, "%.1f GiB", mebibytes / 1024);
    }
}
