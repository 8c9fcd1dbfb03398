// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

/** What keeps a process from loading intact data. It goes away without a change to the files. */
public enum LoadFault {
    NONE,
    /** The build throws when it makes a table of a snapshot. */
    RESTORE,
    /** The heap is too small for that table. The process ends, and its supervisor starts it again. */
    HEAP,
    /** Reads of snapshot files fail. It can end while the process runs. */
    READ,
    /** The build throws on stored commands that succeeded when they were acknowledged. */
    REPLAY;

    /** Called in place of building a table. */
    void beforeTableIsBuilt() {
        if (this == RESTORE) {
            throw new ClassFormatError("planted");
        }
        if (this == HEAP) {
            throw new OutOfMemoryError("planted");
        }
    }
}
