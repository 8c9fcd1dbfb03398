# SPDX-License-Identifier: Apache-2.0
# importer.py
from locks import call

def import_document(document, batches, save):
    terms = {"lockName": document, "create": True, "seconds": 60, "waitMs": 60_000, "note": "import is running"}
    status, lease = call("POST", "channels/documents/leases", terms)
    if status != 201:
        raise RuntimeError(lease["detail"])
    path = "channels/documents/leases/" + lease["id"]
    try:
        for batch in batches:
            status, extended = call("PATCH", path, {"seconds": 60})
            if status != 200:
                raise RuntimeError("the import cannot keep its lock: " + extended["detail"])
            save(batch, lease["locks"][0]["fencingToken"])
        if call("PATCH", path, {"seconds": 60})[0] == 410:
            raise RuntimeError("the import lost its lock during the last batch")
    finally:
        call("DELETE", path)
