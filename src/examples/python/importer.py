# SPDX-License-Identifier: Apache-2.0
# importer.py
from locks import call

def import_document(document, batches, save):
    terms = {"lockName": document, "create": True, "seconds": 60, "waitMs": 60_000, "note": "import is running"}
    status, lease = call("POST", "channels/documents/leases", terms)
    if status != 201:
        raise RuntimeError(lease["detail"])
    path = "channels/documents/leases/" + lease["id"]

    def extend():
        status, problem = call("PATCH", path, {"seconds": 60})
        if status != 200:
            raise RuntimeError("the import cannot keep its lock: " + problem["detail"])

    try:
        for batch in batches:
            extend()
            save(batch, lease["locks"][0]["fencingToken"])
        extend()  # fails if the lock was lost during the last batch
    finally:
        call("DELETE", path)
