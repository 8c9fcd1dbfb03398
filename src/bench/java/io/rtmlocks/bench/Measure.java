// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.Locale;

/** Everything a window can tell, with its unit. The names are those of the file of readings. */
enum Measure {
    OPS_PER_SECOND("/s"),
    P50_MICROS("µs p50"),
    P99_MICROS("µs p99"),
    SERVER_CPU_MICROS("µs server CPU/op"),
    CLIENT_CPU_MICROS("µs client CPU/op"),
    CPU_MICROS_HOLDING("µs server CPU/op while it holds"),
    READY_MILLIS("ms"),
    COMPILER_SECONDS("s in the compilers of all nodes"),
    NEW_NODE_RSS_MIB("MiB RSS of a new, idle node"),
    NODE_RSS_MIB("MiB RSS of a node"),
    KIB_PER_CONNECTION("KiB/connection"),
    HEAP_KIB_PER_LOCK("KiB heap/lock"),
    RSS_KIB_PER_LOCK("KiB RSS/lock"),
    CPU_PERCENT_PER_NODE("% of a core"),
    THREADS_PER_NODE("threads of a node"),
    NODE_CPU_MICROS("µs CPU/op at each node"),
    PAIR_CPU_MICROS("µs CPU/pair at the busiest node"),
    VIEW_CPU_MICROS("µs CPU/view at the busiest node"),
    OWNER_CPU_MICROS("µs server CPU/owner until the last one is back"),
    COMMANDS_PER_OP("commands/op"),
    NODE_COMMANDS_PER_OP("commands/op led by the busiest node"),
    SYNCS_PER_OP("syncs/op"),
    BUS_BYTES_PER_OP("bytes/op between nodes"),
    BUS_PACKETS_PER_OP("packets/op between nodes"),
    COMMANDS_PER_SECOND("commands/s"),
    SYNCS_PER_NODE_SECOND("syncs/s at each node"),
    BUS_BYTES_PER_NODE_SECOND("bytes/s from each node to the others"),
    BUS_PACKETS_PER_NODE_SECOND("packets/s from each node to the others"),
    HEAP_KIB_PER_PAGE("KiB heap/page in all nodes"),
    OWNERS_BACK_MILLIS("ms until the last owner is back"),
    ALL_BACK_MILLIS("ms until the last page is back"),
    LOST_LOCKS("locks lost"),
    LATE_OWNERS("owners whose grant ran out"),
    UNSERVED_PAGES("pages never served"),
    FAILED_LOGINS("logins failed"),
    LOST_LEADERS("leaders killed"),
    ELECTIONS("elections"),
    /** Cores that others of this machine were busy with meanwhile. */
    FOREIGN_CORES("foreign cores");

    private final String unit;

    Measure(String unit) {
        this.unit = unit;
    }

    String format(double value) {
        return String.format(
                Locale.ROOT,
                value >= 1000 ? "%,.0f %s" : value >= 100 || value == Math.rint(value) ? "%.0f %s" : "%.2f %s",
                value,
                unit);
    }
}
