// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.config.Config;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.Map;

/** Stands in for a release with the next format. */
public final class LaterRelease {

    private LaterRelease() {}

    /** Records in the data folder of a stopped node, which has these settings, that its shards have used the next format. */
    public static void markFolder(Map<String, String> settings) throws Exception {
        DataFolder data = DataFolder.open(Config.of(settings));
        data.noteUsedVersion(FormatVersion.CURRENT + 1);
        Futures.await(data.synced());
        data.close();
    }
}
