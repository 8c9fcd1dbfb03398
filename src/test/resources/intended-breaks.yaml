# The intended differences from the previous release. Any other difference fails `.ci/deep compatibility` or `.ci/deep listings`, and so
# does an entry that they do not find. See src/docs/internals/releasing.md.
#
#   check        the check that reports the differences, as its failure names it
#   step         a passage of the upgrade step, from the changelog's first section "Upgrading from"
#   differences  the reported lines, after "not intended:". A * stands for any text.

- check: java
  step: "**Java 25** is required by the jar and the Java client"
  differences:
    - "*CLASS FILE FORMAT VERSION: 69.0 <- 61.0"

- check: names
  step: The metric `rtm_idempotency_key_seconds` is gone
  differences:
    - metric rtm_idempotency_key_seconds

- check: names
  step: and `tokens-unrestricted`
  differences:
    - log event tokens-unrestricted

- check: names
  step: The condition `members_incomplete` is gone, and so are the log events
  differences:
    - log event members-incomplete
    - log event begins-alone
    - log event shards-began
    - log event shards-lost
    - log event shards-recovered
    - log event cluster-lost
    - log event data-set-aside
    - log event leases-unprotected
    - log event earlier-grants-unknown

- check: sdk
  step: "`isCurrent` and `onConflict` are errors"
  differences:
    - HandleOptions.isCurrent is missing
    - HandleOptions.onConflict is missing

- check: sdk
  step: "`load` must return a `value`"
  differences:
    - Loaded has changed from *

- check: sdk
  step: In TypeScript, replace `FunctionalEdit`
  differences:
    - FunctionalEdit is missing from the types of rtm-locks
    - FunctionalEdit is missing from the types of rtm-locks/handle
    - EditArgument is missing from the types of rtm-locks
    - StatedOrAny is missing from the types of rtm-locks

- check: sdk
  step: "`rtm-locks/several` is gone"
  differences:
    - rtm-locks/several is no longer an entry point

- check: sdk
  step: "`useLock` returns no `reason`"
  differences:
    - "*LockState.reason is missing"

- check: sdk
  step: remove `closedLost`
  differences:
    - BarTextName has changed from *

- check: sdk-listings
  step: "`load` must return a `value`"
  differences:
    - "js.DocumentedAppTest ownLock_movesFromTheOtherTab_afterItsLastSave() failed: *touch does not save anything*"

- check: sdk-listings
  step: Leave the option out where you want no guard
  differences:
    - "js.DocumentedAppTest document_isEditableOnlyForItsOwner() failed: *'fencingToken' is undefined*"

- check: page-listings
  step: update a test that looks for that text
  differences:
    - "browser.ReactExpressExampleTest twoUsers_loseNoText_despiteAFrozenTabAndARestartOfTheNode() failed: *You are offline.*"
