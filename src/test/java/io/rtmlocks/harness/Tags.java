// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

/**
 * The JUnit tags of this project. {@code mvn verify} leaves out the tests with any tag but {@link #SIMULATION}, and so needs only a JDK,
 * Maven and a POSIX shell. {@code mvn verify -Pall} runs every test, and needs Linux. If a program is missing there, the test fails and
 * says what to install.
 *
 * <p>A test without a tag that needs Linux or a POSIX system has {@code @EnabledOnOs} or {@code @DisabledOnOs} with the reason, and is
 * skipped elsewhere. {@code .ci/install} installs the programs that the tagged tests need.
 *
 * <p>Real nodes give up a leader that is silent for 750 ms, so they must not compete with browsers and simulations for the processors. The
 * tests of real clusters are therefore integration tests, which run after all others, three at a time ({@code -Dit.jvm.count}).
 */
public final class Tags {

    /** Drives Chromium, Firefox or WebKit. */
    public static final String BROWSER = "browser";

    /** Needs root: it creates network namespaces, mounts a file system, or changes its user. */
    public static final String ROOT = "root";

    /** Runs an external program, such as PostgreSQL, nginx, Python or npm. */
    public static final String EXTERNAL = "external";

    /** Starts nodes as real processes, and signals, pauses or kills them. */
    public static final String PROCESS = "process";

    /** Plants a fault, and expects a simulation to detect it. */
    public static final String MUTATION = "mutation";

    /** Needs nothing special, but takes too long for every build: it waits in real time, puts nodes under load, or computes a lot. */
    public static final String SLOW = "slow";

    /**
     * Computes for many seconds, and depends on no real time, port or measurement of the JVM. {@code .ci/run} runs such tests with the
     * optimizing compiler, and only while a core is idle, so they may stand still for minutes.
     */
    public static final String SIMULATION = "simulation";

    private Tags() {}
}
