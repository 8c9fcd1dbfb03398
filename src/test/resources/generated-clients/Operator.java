// SPDX-License-Identifier: Apache-2.0
import org.openapitools.client.*;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

/** Reads the lists of the administration API, and disconnects the owner of a lock. */
public class Operator {
    public static void main(String[] arguments) throws ApiException {
        DefaultApi admin = new DefaultApi(new ApiClient().setBasePath(arguments[0] + "/admin/api/v1"));

        admin.nodesGet();
        admin.shardsGet();
        admin.activityGet();
        admin.attentionGet();
        admin.usersGet(null, null);
        admin.usersUserIdGet("ann");
        admin.channelsGet(null, null, null, null, null, null, null, null, null, null);
        admin.locksChannelTypeChannelLockNameGet("MESSAGE", "c", "a");
        System.out.println(admin.locksGet(null, null, null, null, null, null, null, null, null, null, null).getLocks().get(0).getOwner());
        System.out.println(admin.disconnectPost(new DisconnectPostRequest().userId("ann")).getDisconnected());
        admin.usersUserIdSignOutPost("ann", new UsersUserIdSignOutPostRequest());
        admin.blocksGet(null);
        admin.actionsGet();
    }
}
