// SPDX-License-Identifier: Apache-2.0
import java.util.List;
import java.util.Set;
import org.openapitools.client.*;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

/** Calls every operation of the HTTP API, and leaves unset whatever is optional. */
public class Shop {
    public static void main(String[] arguments) throws ApiException {
        ApiClient client = new ApiClient().setBasePath(arguments[0]);
        LeasesApi leases = new LeasesApi(client);
        LocksApi locks = new LocksApi(client);
        StorageApi storage = new StorageApi(client);
        String hall = "hall/1 a";

        locks.setLock(hall, "a", null, null, null);
        locks.setLock(hall, "b", null, null, new LockSettings());
        String one = leases.takeLease(hall, new LeaseRequest().lockName("a").seconds(600), null, null).getId();
        leases.extendLease(hall, one, new Extension().seconds(900), null, null);
        leases.getLease(hall, one, null);
        locks.getLock(hall, "a", null, true, null);
        leases.commitLease(hall, one, null, null, new Commit());

        LeaseRequest both = new LeaseRequest().lockNames(Set.of("a", "b")).seconds(600)._for("ann");
        String two = leases.takeLease(hall, both, null, "order-1").getId();
        System.out.println(locks.listLocks(hall, null, Set.of("a", "b"), null).getLocks().get(1).getOwner());
        locks.revokeLock(hall, "a", null, null, new Revocation());
        leases.endLease(hall, two, null, null, null);
        locks.removeLock(hall, "a", null, null, null, null);

        storage.writeStorage(hall, new Write().data(List.of(new Change().key("a").value("sold"))), null, null);
        System.out.println(storage.readStorage(hall, null).getMetadata().get("a").getValue());
        storage.removeFromStorage(hall, null, null, new Removal());
        System.out.println(storage.readStorage(hall, null).getTotalCount());

        QueueApi queue = new QueueApi(client);
        locks.setLock(hall, "stage", null, null, new LockSettings().moderated(true));
        printRefusal(() -> queue.admitWaiter(hall, "stage", new Admission().userId("ann"), null, null));
        printRefusal(() -> queue.moveWaiter(hall, "stage", new Move().userId("ann").position(1), null, null));
        System.out.println(queue.dropWaiter(hall, "stage", new Drop().all(true), null, null).getDropped());
        System.out.println(locks.removeChannel(hall, null, null).getRemovedLocks());

        new JournalApi(client).readJournal(hall, null, null, null, null);
        new JournalApi(client).listHolds(hall, null, null, null, null, null, null);
        new UsersApi(client).signOut("ann", new SignOut());
    }

    private interface Call {
        Object run() throws ApiException;
    }

    private static void printRefusal(Call call) {
        try {
            call.run();
        } catch (ApiException refusal) {
            System.out.println(refusal.getCode());
        }
    }
}
