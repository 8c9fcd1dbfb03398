// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

/** Makes new threads fail as they do at the system's limit. It affects the thread that creates it, and those that descend from that one. */
final class ThreadLimit extends InheritableThreadLocal<Boolean> implements AutoCloseable {
    private volatile boolean isReached;

    ThreadLimit() {
        set(true);
    }

    void setReached(boolean isReached) {
        this.isReached = isReached;
    }

    @Override
    protected Boolean childValue(Boolean parentValue) {
        if (isReached) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        return parentValue;
    }

    @Override
    public void close() {
        isReached = false;
        remove();
    }
}
